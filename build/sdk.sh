# shellcheck shell=bash
# Defines ensure_dotnet_sdk for the scripts that need the .NET SDK. Source this file; do not run it.

# The version to install. The lock files name packages that come with this version of the SDK.
dotnet_sdk_version=11.0.100
# The SHA-512 checksums of Microsoft's archives of that version, from its releases.json.
dotnet_sdk_x64_checksum=1bec9cca2ec689b1e80245b84f2b53c9441d1aa6daccf2ceb27490768bffa959
dotnet_sdk_x64_checksum+=54fa585bd275def31069d874d543d9ba9e6591fe9ade2dbd9f34ec5c0fd0050c
dotnet_sdk_arm64_checksum=cfa248bb1377606e868602fb5b4d66fa16b7546156593937d1982f7f2142e6de
dotnet_sdk_arm64_checksum+=d76d71c4a26efdab99f87c46ab40c3c672ab1b57ef7fa25449efe5b140a55af4
dotnet_install_folder=$(dirname -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")")/.dotnet

# Finds a suitable SDK or installs one into .dotnet, and exports PATH and DOTNET_ROOT so that both `dotnet` and the
# built executables use it. Writes only to standard error. Returns 1 if the installation fails.
ensure_dotnet_sdk() {
    local sdk_root
    if ! sdk_root=$(find_dotnet_sdk); then
        if ! install_dotnet_sdk >&2 || ! sdk_root=$(find_dotnet_sdk); then
            echo "clarion: could not install the .NET SDK $dotnet_sdk_version." \
                "Install it from https://dotnet.microsoft.com/download and put dotnet on the PATH." >&2
            return 1
        fi
    fi
    export DOTNET_ROOT=$sdk_root
    [ "$(readlink -f -- "$(command -v dotnet)")" = "$sdk_root/dotnet" ] || export PATH=$sdk_root:$PATH
    # The SDK aborts if the ICU library is missing. Clarion itself does not use ICU.
    if [[ $(PATH=$PATH:/sbin ldconfig -p 2>/dev/null) != *libicuuc* ]]; then
        export DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 DOTNET_SYSTEM_GLOBALIZATION_PREDEFINED_CULTURES_ONLY=0
    fi
}

# Prints the root folder of the first installation that has the right major version of the SDK and of ASP.NET Core.
find_dotnet_sdk() {
    local major=${dotnet_sdk_version%%.*} candidate
    local candidates=("$(command -v dotnet)" "${DOTNET_ROOT:-}/dotnet" "${HOME:-}/.dotnet/dotnet")
    [ ! -e "$dotnet_install_folder/installed" ] || candidates+=("$dotnet_install_folder/dotnet")
    for candidate in "${candidates[@]}"; do
        [ -f "$candidate" ] || continue
        "$candidate" --list-runtimes 2>/dev/null | grep "^Microsoft.AspNetCore.App $major\." >/dev/null || continue
        # A line reads "11.0.100 [/usr/share/dotnet/sdk]". The candidate itself may be a wrapper script elsewhere.
        "$candidate" --list-sdks | sed -n "s|^$major\.[0-9.]* \[\(.*\)/sdk\]$|\1|p" | tail -n 1 | grep . && return
    done
    return 1
}

install_dotnet_sdk() (
    # If two scripts start at once, the second one waits here and then finds the SDK.
    exec 8<"${BASH_SOURCE[0]}"
    flock 8
    find_dotnet_sdk >/dev/null && return

    rm -rf "$dotnet_install_folder"
    echo "clarion: no .NET ${dotnet_sdk_version%%.*} SDK found. Installing version $dotnet_sdk_version" \
        "from Microsoft into $dotnet_install_folder"
    download_dotnet_sdk || return
    # An interrupted installation lacks this file and is repeated.
    touch "$dotnet_install_folder/installed"
)

download_dotnet_sdk() {
    local platform checksum archive=$dotnet_install_folder/sdk.tar.gz
    case $HOSTTYPE in
    x86_64) platform=linux-x64 checksum=$dotnet_sdk_x64_checksum ;;
    aarch64) platform=linux-arm64 checksum=$dotnet_sdk_arm64_checksum ;;
    *) echo "clarion: the download supports x86-64 and arm64, but not $HOSTTYPE."; return 1 ;;
    esac
    local name=dotnet-sdk-$dotnet_sdk_version-$platform.tar.gz
    local url=https://builds.dotnet.microsoft.com/dotnet/Sdk/$dotnet_sdk_version/$name
    mkdir -p "$dotnet_install_folder"
    if command -v curl >/dev/null; then
        curl --fail --silent --show-error --location --output "$archive" "$url" || return
    elif command -v wget >/dev/null; then
        wget --no-verbose --output-document "$archive" "$url" || return
    else
        echo "clarion: the download needs curl or wget."
        return 1
    fi
    if ! sha512sum --check --status <<<"$checksum  $archive"; then
        echo "clarion: $url does not have the checksum $checksum."
        return 1
    fi
    tar --extract --no-same-owner --file "$archive" --directory "$dotnet_install_folder" && rm "$archive"
}
