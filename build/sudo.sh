# shellcheck shell=bash
# Defines adapt_to_sudo for the scripts that build as root. Source this file; do not run it.

# adapt_to_sudo CHECKOUT: under sudo, makes the calling user's SDK and micromamba available, because sudo resets HOME
# and PATH. It also sets an EXIT trap that gives the build output back to that user, who could not rebuild otherwise.
adapt_to_sudo() {
    [ "$EUID" = 0 ] && [ "${SUDO_UID:-0}" != 0 ] && [ ! -O "$1" ] || return 0
    local home
    home=$(getent passwd "$SUDO_UID" | cut -d : -f 6)
    export PATH=$PATH:$home/.dotnet:$home/.local/bin
    sudo_checkout=$1
    trap return_files_to_user EXIT
}

return_files_to_user() {
    [ -n "${sudo_checkout:-}" ] || return 0
    find "$sudo_checkout" -xdev -user 0 -exec chown --no-dereference --reference="$sudo_checkout" {} +
}
