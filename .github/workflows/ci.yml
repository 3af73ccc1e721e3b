# This workflow has not run on a host yet. The checks are in the scripts, which also run locally.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        part: >-
          ${{ fromJSON(github.event_name == 'schedule'
          && '["core", "runtime", "faults", "shards", "stores", "commands", "archive", "deployment", "benchmarks", "recipes"]'
          || '["analysis", "core", "libraries", "commands"]') }}
    steps:
      - uses: actions/checkout@v4
        with:
          # The version names the last commit that changed the product, and a long test builds the
          # previous release.
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: '25'
          cache: maven
      - uses: actions/setup-node@v4
        with:
          node-version: '26'
      - name: Prepare the runner
        run: |
          # Tests start their own servers, so apt must not start Redis or Prometheus.
          printf '#!/bin/sh\nexit 101\n' | sudo tee /usr/sbin/policy-rc.d >/dev/null
          sudo chmod 755 /usr/sbin/policy-rc.d
          # Docker's policy would drop the traffic on the bridge between the tests' namespaces.
          sudo iptables -P FORWARD ACCEPT
          # Ubuntu 24.04 has no package awscli, and the runner's own copy is in another folder.
          [[ -e /usr/bin/aws ]] || sudo ln -s "$(command -v aws)" /usr/bin/aws
      # Tests need root to mount disks and to create network namespaces. As root, Chromium also runs
      # without its sandbox, which AppArmor forbids here. Maven uses the repository that is cached.
      - name: Run the checks
        env:
          SCRIPT: ${{ github.event_name == 'schedule' && '.ci/long' || '.ci/run' }}
          PART: ${{ matrix.part }}
        run: |
          sudo env PATH="$PATH" JAVA_HOME="$JAVA_HOME" CONDA="$CONDA" \
            MAVEN_OPTS="-Dmaven.repo.local=$HOME/.m2/repository" "$SCRIPT" $PART

  # The commands of the README, on the systems that the scripts do not cover.
  portability:
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          - {system: macos-15, java: '25'}
          # The newest JDK.
          - {system: ubuntu-24.04, java: '27'}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - name: Run the tests
        run: ./mvnw -B -ntp --fail-at-end verify
      # On macOS, /bin/bash is version 3.2.
      - name: Build with the launcher, create the AOT caches, and run a cluster
        if: ${{ !cancelled() }}
        env:
          CUSINART_TRAINING: foreground
        run: /bin/bash ./cusinart demo
