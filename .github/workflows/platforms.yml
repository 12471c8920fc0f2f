# Runs the scenario of the platforms suite on real distributions and CNI plugins.
# This workflow has never run. The documentation calls a platform untested until its job has passed.
name: Platforms

on:
  schedule:
    - cron: "47 3 * * 2"
  # Run it manually before a release.
  workflow_dispatch:

permissions:
  contents: read

jobs:
  scenario:
    strategy:
      fail-fast: false
      matrix:
        platform: [kind, cilium-vxlan, cilium-dsr, cilium-host-firewall, calico, k3s]
        runner: [ubuntu-24.04]
        include:
          - {platform: kind, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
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
      - uses: helm/kind-action@v1
        with:
          install_only: true
          version: v0.30.0
      - run: tests/system/platforms/run-real ${{ matrix.platform }}
