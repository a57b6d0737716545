# The linters and the quick run, for each change.
name: Quick tests

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: quick-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  quick:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - run: sudo --preserve-env=JAVA_HOME env "PATH=$PATH" .ci/run --quick
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs
          path: target/*.log
