name: CI

on:
  pull_request:
  push:
    branches: [main]
  # The weekly run and manual runs use ./test --all.
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    # ./test --all takes many hours. This is the limit of a hosted runner.
    timeout-minutes: 360
    env:
      RUN_ALL: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          # The lock files require this exact version. Keep it equal to the one in build/sdk.sh.
          dotnet-version: 10.0.401
        env:
          # A separate folder prevents a newer, preinstalled SDK from being selected.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      - name: Fetch Debian's kernels for the tests in QEMU
        if: env.RUN_ALL == 'true'
        # The first boot fills the cache. Debian's QEMU is deleted, so that the suite later unpacks Ubuntu's.
        run: |
          cache=/root/.cache/clarion/guest
          docker run --rm -v "$PWD/tests/rigs/cluster/guest:/guest:ro" -v "$cache:$cache" debian:bookworm sh -ec \
            "apt-get update && apt-get install --yes busybox-static kmod xz-utils &&
              /guest true && GUEST_ARCH=arm64 /guest true && rm -r $cache/qemu-*"
      - name: Remove Docker's containerd, which conflicts with the package that the test cluster installs
        run: sudo apt-get remove --yes containerd.io
      - name: Run the tests
        # The network and e2e suites need root. ./test installs and downloads what the suites need.
        run: |
          options=()
          if [ "$RUN_ALL" = true ]; then options=(--all); fi
          # The release tests run git as root in a checkout that belongs to the runner's user.
          sudo git config --system --add safe.directory '*'
          sudo env "PATH=$PATH" .ci/run "${options[@]}"
      - name: Make the diagnostics readable
        if: failure()
        run: sudo chown -R "$USER" artifacts/test
      - name: Upload the diagnostics
        if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-diagnostics
          path: |
            artifacts/test
            !artifacts/test/*.tar
          retention-days: 14
