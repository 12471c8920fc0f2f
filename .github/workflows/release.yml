name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  build:
    runs-on: ubuntu-24.04
    # Linking on the oldest supported distribution keeps the executables' glibc requirement low.
    container: debian:12
    timeout-minutes: 60
    steps:
      - name: Install the build tools
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates curl git libicu72 \
            gcc libc6-dev gcc-aarch64-linux-gnu libc6-dev-arm64-cross
          # The image takes its libraries from this container, so apply the security updates.
          apt-get upgrade --yes
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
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
      - name: Build the release
        run: build/release "${GITHUB_REF_NAME#v}"
      - uses: actions/upload-artifact@v6
        with:
          name: release
          path: artifacts/release
          if-no-files-found: error

  publish:
    needs: [test, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: release
      - name: Verify the checksums
        run: sha256sum --check --strict SHA256SUMS
      # The manifests refer to the image, so publish the image first.
      - name: Push the image
        run: |
          version=${GITHUB_REF_NAME#v}
          skopeo login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          skopeo copy --all "oci-archive:clarion-$version-image.tar" "docker://ghcr.io/clarion-lb/clarion:$version"
      - name: Create the GitHub release
        run: |
          options=()
          if [[ $GITHUB_REF_NAME == *-* ]]; then options=(--prerelease); fi
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes-file notes.md "${options[@]}" ./*
