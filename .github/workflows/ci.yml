name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/cache@v4
        with:
          path: ${{ runner.temp }}/ccache
          key: ccache-${{ github.sha }}
          restore-keys: ccache-
      # With it, the scripts install the GCC, CMake and Node.js that Debian lacks.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: ${{ runner.temp }}/bin/micromamba
          init-shell: none
      # The tests start Docker daemons, which need privileges and a file system other than an overlay.
      - name: Run .ci/run on Debian 12
        run: |
          sudo modprobe --all br_netfilter vxlan wireguard
          docker run --rm --init --privileged --cgroupns=host -v /tmp -v /var/tmp -v /cache -e XDG_CACHE_HOME=/cache \
            -v "$RUNNER_TEMP/bin/micromamba:/usr/local/bin/micromamba:ro" \
            -v "$RUNNER_TEMP/ccache:/cache/ccache" -v "$PWD:/src" -w /src debian:12 sh -c 'chown -R root: . && .ci/run'
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-logs
          path: build/test-logs
