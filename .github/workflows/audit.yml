# The libraries in dist/vendor are development dependencies here, so a user's `npm audit` does not see them.
name: Audit

on:
  schedule:
    - cron: '43 5 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm audit --package-lock-only --include=dev --audit-level=moderate
