# SPDX-License-Identifier: Apache-2.0
# The searches that have no end: new seeds for the simulation, and new inputs for the parsers. The log of a failed job
# has the seed or the input; itests/README.md says how to repeat it. Also the slow tests: all cases of memory and work,
# the rolling upgrade, and the smoke test of ARM64.
name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  simulate:
    strategy:
      fail-fast: false
      matrix:
        mode:
          - ''
          - --repair
          - --backup
          - --client
          - --operator
          - --operator --depth 3
          - --operator --backup
          - --operator --backup --depth 4
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: ./mvnw -B -ntp -Pquick -DskipTests -pl itests/simulator -am package
      - run: itests/simulator/simulate ${{ matrix.mode }} --hours 4

  upgrade:
    uses: ./.github/workflows/upgrade.yml

  partial-faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: >-
          ./mvnw -B -ntp -Pfull -pl itests/simulator -am package -Dtest=PartialFaultSimTest
          -Dsurefire.failIfNoSpecifiedTests=false -Dkvorum.seed=${{ github.run_id }} -Dkvorum.seeds=5000
          -Djunit.jupiter.execution.timeout.mode=disabled

  # The tests of which the full tier runs only a sample.
  samples:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: >-
          ./mvnw -B -ntp -Pfull -pl itests/process -am package -Dtest=CrashTest,OperatorSearchTest,BackupSearchTest
          -Dsurefire.failIfNoSpecifiedTests=false -Dkvorum.crash.rounds=65 -Dkvorum.cases.every=1

  osgi-life-cycle:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: >-
          ./mvnw -B -ntp -Pfull -pl itests/osgi -am package -Dtest=LifeCycleSearchTest
          -Dsurefire.failIfNoSpecifiedTests=false -Dkvorum.seed=${{ github.run_id }} -Dkvorum.seeds=500

  bounds:
    strategy:
      fail-fast: false
      matrix:
        test: [BoundedMemoryTest, LinearWorkTest]
        # One job for each engine and data shape. Further ones are distributed over these jobs.
        shard: [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27,
                28, 29]
        include:
          - test: FullHeapTest
            shard: 0
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: ./mvnw -B -ntp -Pquick -DskipTests install
      - run: >-
          ./mvnw -B -ntp -Pfull -pl itests/process surefire:test -Dtest=${{ matrix.test }}
          '-Dkvorum.cases=.*' -Dkvorum.cases.shard=${{ matrix.shard }} -Dkvorum.cases.shards=30
      # The cache of Maven's repository is shared with the other workflows.
      - if: always()
        run: rm -rf ~/.m2/repository/org/kvorum

  arm64:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      # It cannot run on this machine, so it comes before the JDK that builds.
      - id: arm64
        uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          architecture: aarch64
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends qemu-user
      - env:
          JDK: ${{ steps.arm64.outputs.path }}
        run: ./mvnw -B -ntp -Pquick,runtime -DskipTests -pl distro/image,:org.kvorum.storage.rocksdb -am "-Dkvorum.image.jdk=$JDK" verify
      - run: distro/image/test-arm64 distro/image/target/kvorum-image.tar bundles/parts/org.kvorum.storage.rocksdb/target/*-SNAPSHOT.jar

  fuzz:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: ./mvnw -B -ntp -Pquick -DskipTests -pl bom,itests/wire -am install
      - run: itests/wire/fuzz 1200
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: corpus-and-findings
          path: |
            itests/wire/corpus
            itests/wire/target/fuzz/*/findings
      # The cache of Maven's repository is shared with the other workflows.
      - if: always()
        run: rm -rf ~/.m2/repository/org/kvorum
