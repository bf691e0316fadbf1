# SPDX-License-Identifier: Apache-2.0
# Runs itests/gate with a new seed: every night, and for a release.
name: Gate

on:
  schedule:
    - cron: '17 1 * * *'
    # only the soak test, long enough to find leaks
    - cron: '17 9 * * 0'
  workflow_call:
  workflow_dispatch:
    inputs:
      minutes:
        description: The time budget, at most 300
        default: '150'
      seed:
        description: The seed; by default, a new one

permissions:
  contents: read

jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          fetch-depth: 0
      # It cannot run on this machine, so it comes before the JDK that builds.
      - id: arm64
        uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          architecture: aarch64
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          cache: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # Pods and memory limits need root, and a member refuses plugins in the directories of another user.
      - env:
          MINUTES: ${{ inputs.minutes || (github.event_name == 'schedule' && 300 || 150) }}
          SEED: ${{ inputs.seed || github.run_id }}
          STEPS: ${{ github.event.schedule == '17 9 * * 0' && 'build,soak' || '' }}
          ARM64: ${{ steps.arm64.outputs.path }}
        run: |
          sudo cp -R . /kvorum
          sudo -H env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "KVORUM_ARM64_JAVA_HOME=$ARM64" \
            /kvorum/itests/gate --minutes "$MINUTES" --seed "$SEED" ${STEPS:+"$STEPS"}
      - if: always()
        run: sudo chmod -R a+rX /kvorum
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: gate
          path: |
            /kvorum/target/gate
            /kvorum/itests/process/target/runs/**/*.log
            /kvorum/itests/process/target/runs/**/*.txt
            /kvorum/itests/wire/target/fuzz/*/findings
