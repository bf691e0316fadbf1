# SPDX-License-Identifier: Apache-2.0
# The searches that have no end: new seeds for the simulation, and new inputs for the parsers. The log of a failed job
# has the seed or the input; itests/README.md says how to repeat it.
name: Nightly

on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  simulate:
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
      - run: itests/simulator/simulate --hours 4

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
