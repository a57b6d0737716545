# For each change: the gate on Linux on x86-64, and the quick run on the other machines that Lograft supports.
name: Change

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: change-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
        with:
          # Released versions are built from their commits.
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # bin/test installs Helm and grpcurl with it.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: sudo --preserve-env=JAVA_HOME env "PATH=$PATH" .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs
          path: |
            target/*.log
            **/target/*-reports/

  quick:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      # On a Mac, /bin/bash is the old version that every user has.
      - run: /bin/bash bin/lograft quickstart --once
        env:
          LOGRAFT_AOT: 'off'
      # With CI=true, bin/test would demand the programs of all linters, which the gate has run.
      - run: CI=false /bin/bash bin/test
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: logs-${{ matrix.runner }}
          path: |
            target/*.log
            **/target/*-reports/
