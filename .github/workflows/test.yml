# SPDX-License-Identifier: Apache-2.0
# The whole build with all its tests, as .ci/run does it on any machine.
name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    name: JDK ${{ matrix.java }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      # Go builds etcd, h2spec and actionlint.
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      - uses: actions/cache@v4
        with:
          path: |
            ~/.cache/kvorum/etcd
            ~/.cache/kvorum/h2spec
          key: counterparts-${{ hashFiles('itests/mixed/build-etcd', 'itests/wire/build-h2spec') }}
      - run: go install github.com/rhysd/actionlint/cmd/actionlint@v1.7.7
      # Without this variable, members would run on the newest JDK of the machine, as in the default tier.
      - run: KVORUM_JAVA_HOME="$JAVA_HOME" .ci/run
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ matrix.java }}
          path: |
            **/target/surefire-reports
            **/target/failsafe-reports
