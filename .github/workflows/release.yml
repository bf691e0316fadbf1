# SPDX-License-Identifier: Apache-2.0
# For a tag such as v0.1.0 or v0.1.0-rc.1: runs the tests, makes the release, and keeps it as an artifact of the run. A
# person publishes it; see docs/internals/releasing.md.
name: Release

on:
  push:
    tags: ['v[0-9]+.[0-9]+.[0-9]+', 'v[0-9]+.[0-9]+.[0-9]+-rc.[0-9]+']

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  gate:
    uses: ./.github/workflows/gate.yml

  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # Another job could replace an artifact, but not an output.
    outputs:
      sums: ${{ steps.sums.outputs.sums }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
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
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends qemu-user
      - env:
          KVORUM_ARM64_JAVA_HOME: ${{ steps.arm64.outputs.path }}
        run: distro/release --output staged "${GITHUB_REF_NAME#v}"
      - id: sums
        run: echo "sums=$(base64 -w 0 staged/SHA256SUMS)" >>"$GITHUB_OUTPUT"
      - run: distro/image/test-arm64 staged/kvorum-*-image-arm64.tar staged/kvorum-*-rocksdb.jar
      - uses: actions/upload-artifact@v7
        with:
          name: unsigned
          path: |
            staged/kvorum*
            staged/SHA256SUMS
          if-no-files-found: error

  rebuild:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    outputs:
      sums: ${{ steps.sums.outputs.sums }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - run: distro/release --output staged "${GITHUB_REF_NAME#v}"
      - id: sums
        run: echo "sums=$(base64 -w 0 staged/SHA256SUMS)" >>"$GITHUB_OUTPUT"

  scan:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          check-latest: true
          cache: false
      - run: go install github.com/google/osv-scanner/v2/cmd/osv-scanner@v2.7.1
      - uses: actions/download-artifact@v8
        with:
          name: unsigned
          path: staged
      - run: distro/scan staged/kvorum-*.cdx.json

  # The only job with secrets. It must run neither Maven nor anything that was built, and must restore no cache.
  sign:
    needs: [test, gate, build, rebuild, scan]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    environment: release
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          sparse-checkout: /distro/sign
          sparse-checkout-cone-mode: false
      - uses: actions/download-artifact@v8
        with:
          name: unsigned
          path: staged
      - name: Check that both builds gave these files
        env:
          FIRST: ${{ needs.build.outputs.sums }}
          SECOND: ${{ needs.rebuild.outputs.sums }}
        run: |
          base64 -d <<<"$FIRST" | diff staged/SHA256SUMS -
          images='-image-(amd64|arm64)\.tar$'
          base64 -d <<<"$SECOND" | grep -Ev -- "$images" | diff <(grep -Ev -- "$images" staged/SHA256SUMS) -
      - name: Sign
        env:
          GPG_KEY: ${{ secrets.GPG_KEY }}
          KVORUM_GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
        run: |
          if [ -z "$GPG_KEY" ]; then
            echo '::error::A release must be signed. Set the secret GPG_KEY; see docs/internals/releasing.md.'
            exit 1
          fi
          GNUPGHOME=$(mktemp -d)
          export GNUPGHOME
          trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
          printf '%s\n' "$GPG_KEY" | gpg --batch --import
          distro/sign "$(gpg --list-secret-keys --with-colons | awk -F: '$1 == "fpr" { print $10; exit }')" staged
      - uses: actions/upload-artifact@v7
        with:
          name: kvorum-${{ github.ref_name }}
          path: |
            staged/kvorum*
            staged/SHA256SUMS
            staged/SHA256SUMS.asc
          if-no-files-found: error
