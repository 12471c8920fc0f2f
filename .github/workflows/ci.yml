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
    strategy:
      fail-fast: false
      matrix:
        # The jobs "basic" and "remainder" together equal ./test --full.
        level: ${{ fromJSON((github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') && '["all"]' || '["basic", "remainder"]') }}
    # ./test --all takes many hours. This is the limit of a hosted runner.
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5
        with:
          # The lock files require this exact version. Keep it equal to the one in build/sdk.sh.
          dotnet-version: 11.0.100
        env:
          # A separate folder prevents a newer, preinstalled SDK from being selected.
          DOTNET_INSTALL_DIR: ${{ runner.temp }}/dotnet
      - uses: actions/setup-node@v6
        if: matrix.level != 'basic'
        with:
          node-version: 26
      - name: Fetch Debian's kernels for the tests in QEMU
        if: matrix.level == 'all'
        # The first boot fills the cache. Debian's QEMU is deleted, so that the suite later unpacks Ubuntu's.
        run: |
          cache=/root/.cache/clarion/guest
          docker run --rm -v "$PWD/tests/rigs/cluster/guest:/guest:ro" -v "$cache:$cache" debian:bookworm sh -ec \
            "apt-get update && apt-get install --yes busybox-static kmod xz-utils &&
              /guest true && GUEST_ARCH=arm64 /guest true && rm -r $cache/qemu-*"
      - name: Run the basic level as an ordinary user
        if: matrix.level == 'basic'
        run: ./test
      - name: Run the tests that need root
        if: matrix.level != 'basic'
        run: |
          # Docker's containerd conflicts with the package that the test cluster installs.
          sudo apt-get remove --yes containerd.io
          # The release tests run git as root in a checkout that belongs to the runner's user.
          sudo git config --system --add safe.directory '*'
          # The runner's Miniconda installs OpenSSL 3.5, which Ubuntu lacks.
          sudo env "PATH=$PATH:$CONDA/condabin" .ci/run --${{ matrix.level }}
      - name: Make the diagnostics readable
        if: failure()
        run: sudo chown -R "$USER" artifacts/test
      - name: Upload the diagnostics
        if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-diagnostics-${{ matrix.level }}
          path: |
            artifacts/test
            !artifacts/test/*.tar
          retention-days: 14
