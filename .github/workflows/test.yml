# SPDX-License-Identifier: Apache-2.0
# The whole build with its tests, as .ci/run does it on any machine.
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
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # Go builds etcd, h2spec and Staticcheck.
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
      - uses: actions/cache@v5
        with:
          path: |
            ~/.cache/kvorum/etcd
            ~/.cache/kvorum/h2spec
          key: counterparts-${{ hashFiles('itests/mixed/build-etcd', 'itests/wire/build-h2spec') }}
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # Otherwise, Ubuntu refuses the user namespaces in which the commands of the docs are tested.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports
          path: |
            **/target/surefire-reports
            **/target/failsafe-reports

  # For development only: the build, the tests of files and of the JUnit extension, and the smoke test.
  platform:
    name: ${{ matrix.system }}
    runs-on: ${{ matrix.system }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest]
    defaults:
      run:
        shell: bash
    steps:
      - run: git config --global core.longpaths true
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: >-
          ./mvnw -B -ntp -Pquick -pl distro,:org.kvorum.junit -am package
          '-Dtest=SystemDiskTest,RealDiskTest,org/kvorum/junit/*Test' -Dsurefire.failIfNoSpecifiedTests=false
      - run: itests/platform/smoke
