# Everything a person or CI runs. Each target does all that it needs, on a fresh machine too.
SHELL := /bin/bash
# The packages' own Node (24) comes first, whatever the machine has.
export PATH := $(CURDIR)/node_modules/.bin:$(PATH)
PLAN ?= vpc
# Of plan vpc: small, or full (24 pools, 72 groups, 200 nodes, 3,000 pods).
SIZE ?= small
# $(call option,flag,VARIABLE) is --flag='VALUE' if the variable is on make's command line. Names such as CONFIG and CONTEXT
# are too common to take from the environment.
option = $(if $(and $(filter command,$(origin $2)),$(value $2)),--$1='$(subst ','\'',$(value $2))')

.PHONY: help rehearse test test-all test-fast lint format docs bench toolchain check-artefacts recover adopt clean

help: ## list the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

rehearse: node_modules/.ready ## take a real cluster through a whole plan on this machine (PLAN=vpc, server or upgrade, SIZE=small or full, SHAPE=kops, terraform or cluster-api for copy mode, LAST=baseline or retired to stop early, OUT=out/rehearsal)
	@node lab/rehearsal/main.ts --plan $(PLAN) --size $(SIZE) $(call option,shape,SHAPE) $(if $(LAST),--last $(LAST)) $(if $(OUT),--out $(OUT))

test: node_modules/.ready toolchain ## the quick tests, and each plan once from first stage to last on a lab
	@vitest run --project fast --project parts --project plans

test-all: node_modules/.ready toolchain ## every test: also kill -9 during stages, ways back, faults, and 200 nodes
	@node lab/rehearsal/main.ts --last retired --out out/test-all
	@vitest run

test-fast: node_modules/.ready ## the tests of the program: neither toolchain nor lab, in under a minute
	@vitest run --project fast

lint: node_modules/.ready ## check types, lint, format and import rules
	@npm run --silent lint

format: node_modules/.ready ## apply Prettier and ESLint fixes
	@npm run --silent format

docs: node_modules/.ready ## regenerate the reference of stages, findings and policies
	@node test/docs/stage-reference.ts
	@node test/docs/finding-reference.ts > docs/findings.md
	@node policies/catalogue.ts > docs/policies.md
	@prettier --log-level warn --write docs

bench: node_modules/.ready toolchain ## measure what is claimed about speed, as ratios of one run
	@node bench/main.ts

check-artefacts: node_modules/.ready ## verify the artefacts of plan upgrade (OUT=out)
	@node commands/check-artefacts.ts --out $(or $(OUT),out)

recover: node_modules/.ready ## after a killed `pulumi up`: bring the state in line with AWS (STACK=prod)
	@node commands/recover/main.ts $(if $(STACK),--stack $(STACK))

adopt: node_modules/.ready ## plan vpc: write a config from a live cluster (STACK=NAME CONTEXT=NAME; WRITE=1 saves it; also KUBECONFIG, CONFIG, NEW_CIDR, RESOLVER); with a config, list obstacles or find ids
	@node commands/adopt/main.ts $(if $(STACK),--stack $(STACK)) $(call option,config-file,CONFIG) $(call option,context,CONTEXT) $(call option,new-cidr,NEW_CIDR) $(call option,resolver,RESOLVER) $(if $(filter-out 0,$(WRITE)),--write)

toolchain: node_modules/.ready ## find, download or build the programs for all three plans
	@node toolchain/cli.ts ensure

clean: ## remove packages, labs and artefacts (not the toolchain's cache)
	rm -rf node_modules lab/node_modules .lab out

# Scripts of packages are not run: nothing is fetched but what the lockfile names by checksum.
node_modules/.ready: package.json package-lock.json lab/package.json toolchain/package.json
	@command -v npm >/dev/null || { echo "Node.js with npm is missing: install Node.js 24 (or any from 20; 24 then comes with the packages on Linux)."; exit 1; }
	@echo "installing packages (npm ci)"
	@npm ci --ignore-scripts --no-audit --no-fund --loglevel=error
	@node -e 'if (+process.versions.node.split(".")[0] < 24) { console.error("Node.js 24 or newer is needed, found " + process.version + "; no package brings it for this platform: install it."); process.exit(1) }'
	@touch $@
