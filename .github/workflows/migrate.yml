# Previews a change of a stack for its reviewers, and applies exactly what they saw. How to set it up: docs/ci.md.
name: migrate

on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

# Runs go one at a time and are not interrupted, because a started stage must finish.
concurrency:
  group: migrate-${{ vars.MIGRATION_STACK }}-${{ github.event_name == 'pull_request' && github.ref || 'live' }}
  cancel-in-progress: false

env:
  STACK: ${{ vars.MIGRATION_STACK }}
  PULUMI_BACKEND_URL: ${{ vars.PULUMI_BACKEND_URL }}
  PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
  # For --save-plan and --plan.
  PULUMI_EXPERIMENTAL: "true"
  # For --event-log.
  PULUMI_DEBUG_COMMANDS: "true"

jobs:
  preview:
    # Runs only if a stack is named, and never for a fork, because the runner can reach the cluster.
    if: vars.MIGRATION_STACK != '' && (github.event_name != 'pull_request' || github.event.pull_request.head.repo.full_name == github.repository)
    runs-on: [self-hosted, migration]
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # Keep `out`, which holds the journals and snapshots of an interrupted stage.
          clean: false
      - name: Packages
        run: |
          npm ci --ignore-scripts --no-audit --no-fund
          echo "$PWD/node_modules/.bin" >> "$GITHUB_PATH"
      - name: Preview
        run: |
          rm -f plan.json preview.jsonl
          pulumi preview --stack "$STACK" --non-interactive \
            --policy-pack policies --policy-pack policies/advice \
            --save-plan plan.json --event-log preview.jsonl
      - name: Judge
        if: success() || failure()
        run: node commands/review/main.ts preview.jsonl --github --summary "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: plan
          path: plan.json
          retention-days: 1

  up:
    needs: preview
    if: github.event_name != 'pull_request'
    # Its required reviewers read this run's preview and then approve the run.
    environment: migration
    runs-on: [self-hosted, migration]
    timeout-minutes: 1440
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          clean: false
      - name: Packages
        run: |
          npm ci --ignore-scripts --no-audit --no-fund
          echo "$PWD/node_modules/.bin" >> "$GITHUB_PATH"
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: plan
      - name: Up
        run: |
          pulumi up --stack "$STACK" --non-interactive --yes --skip-preview \
            --policy-pack policies --plan plan.json
