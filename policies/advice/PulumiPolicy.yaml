description: Recommends improvements to a live cluster's migration.
runtime: nodejs
main: pack.cjs
