# shellcheck shell=bash disable=SC2154 # ./test assigns the variables.
# The part of ./test that installs and checks what the suites need. It reads the variables of ./test.

uses_external_cluster() { [ -n "${CLARION_KUBECONFIG:-}" ]; }

# Prints the groups of tests/rigs/runner/packages that a suite needs.
list_package_groups() {
    ! is_basic_only "$1" || return 0
    case $1 in
    docs | bench) ;;
    faults | comparison | platforms | installers) echo "$1" cluster ;;
    e2e)
        if ! uses_external_cluster; then
            echo e2e cluster
        elif [ "$EUID" = 0 ]; then
            echo e2e
        else
            echo image
        fi
        ;;
    *) echo "$1" ;;
    esac
}

# Exports CLARION_TOOLS. The argument is a Kubernetes version, or empty for the default.
select_kubernetes_version() {
    kubernetes_version=$1
    export CLARION_TOOLS=$root/artifacts/tools/${1:-default}
    version_filters=()
    if [[ $1 == 1.31.* ]]; then
        log "Kubernetes $1 does not support Gateway API's experimental channel. The tests that need it are left out."
        # shellcheck disable=SC2034 # results.sh reads it.
        version_filters=(-trait- needs=gateway-api-experimental)
    fi
}

install_tools() {
    local options=()
    [ -z "$kubernetes_version" ] || options+=(--kubernetes "$kubernetes_version")
    ! command -v python3 >/dev/null || tests/rigs/runner/install "${options[@]}" "${tool_users[@]}" >/dev/null
}

install_prerequisites() {
    local suite groups=()
    for suite in "${suites[@]}"; do
        # shellcheck disable=SC2207 # The names contain no spaces.
        groups+=($(list_package_groups "$suite"))
    done
    # A failure is not fatal, because the tests that lack a package are skipped.
    [ "$EUID" != 0 ] || tests/rigs/runner/packages tools "${groups[@]}" || true
    install_tools
}

# The guest's kernel comes from Debian's package archive. Other distributions need a copy in the cache.
can_run_guest() {
    local kernel=${XDG_CACHE_HOME:-$HOME/.cache}/clarion/guest/linux-image-amd64
    [ "$HOSTTYPE" = x86_64 ] && { grep -qsx ID=debian /etc/os-release || [ -e "$kernel/done" ]; }
}

has_docs_tools() { [ -x "$CLARION_TOOLS/mkdocs" ] && [ -x "$CLARION_TOOLS/vale" ]; }

has_linters() { ls -L "$CLARION_TOOLS"/{shellcheck,ruff,mypy,javascript} >/dev/null 2>&1; }

has_applications() { ls -L "$CLARION_TOOLS"/{etcd,kube-apiserver,kubectl,rclone,weed,jupyter-lab} >/dev/null 2>&1; }

has_installers() { ls -L "$CLARION_TOOLS"/{helm,helm3/helm,argocd} >/dev/null 2>&1; }

has_metallb() { ls -L "$CLARION_TOOLS"/metallb-{controller,speaker,native.yaml} >/dev/null 2>&1; }

# Prints why a suite cannot run on this machine, whatever is installed. Prints nothing if it can.
find_obstacle() {
    if [ "$1" = faults ] && uses_external_cluster; then
        echo "The fault matrix does not run on an external cluster. Unset CLARION_KUBECONFIG."
    elif [ "$1" = e2e ] && uses_external_cluster; then
        return
    elif [[ $1 =~ ^(network|browser|applications|e2e|faults|comparison|platforms|installers|kubeadm|release)$ ]] &&
        [ "$EUID" != 0 ]; then
        echo "The suite needs root. Run it with sudo."
    elif [ "$1" = scripts ] && [ ! -e .git ]; then
        echo "The scripts suite lists the files with Git. Run it in a clone of the repository."
    elif [ "$1" = kernel ] && ! can_run_guest; then
        echo "The kernel suite needs an x86-64 machine that runs Debian."
    elif [ "$1" = release ] && [ -n "$(git status --porcelain)" ]; then
        echo "The release suite needs a clean work tree. Commit or remove the changes that git status lists."
    fi
}

# Prints which packages or tools a suite lacks. Prints nothing if it has all of them.
find_missing_prerequisite() {
    local groups
    # The few integration tests that need a package or a tool skip themselves if it is missing.
    ! is_integration_suite "$1" || return 0
    read -ra groups <<<"$(list_package_groups "$1")"
    if [ -n "$(tests/rigs/runner/packages --list-missing "${groups[@]}")" ]; then
        echo "Packages are missing. On Debian or Ubuntu, run: sudo tests/rigs/runner/packages ${groups[*]}"
    elif [[ " ${groups[*]} " == *' cluster '* ]] && [ ! -e "$CLARION_TOOLS/kubelet" ]; then
        echo "The Kubernetes binaries are missing. Put micromamba on the PATH and run tests/rigs/runner/install."
    elif [[ $1 =~ ^(kubeadm|release)$ ]] && [ ! -e "$CLARION_TOOLS/kubeadm/kubeadm" ]; then
        echo "kubeadm is missing. Put micromamba on the PATH and run tests/rigs/runner/install tests/system/kubeadm."
    elif [[ $1 =~ ^(applications|platforms|kubeadm)$ ]] && [ ! -e "$CLARION_TOOLS/gateway-api/standard.yaml" ]; then
        echo "Gateway API's CRDs are missing. Run tests/rigs/runner/install with access to github.com."
    elif [ "$1" = platforms ] && [ ! -e "$CLARION_TOOLS/firewalls" ]; then
        echo "ufw and firewalld are missing. Run apt-get update and tests/rigs/runner/install tests/system/platforms."
    elif [ "$1" = applications ] && ! has_applications; then
        echo "Kubernetes, rclone, SeaweedFS or JupyterLab is missing. Put micromamba on the PATH and run" \
            "tests/rigs/runner/install tests/system/applications."
    elif [ "$1" = installers ] && ! has_installers; then
        echo "Helm 3, Helm 4 or Argo CD is missing. Put micromamba on the PATH and run" \
            "tests/rigs/runner/install tests/system/installers."
    elif [ "$1" = comparison ] && ! has_metallb; then
        echo "MetalLB is missing. Run tests/rigs/runner/install with access to quay.io and github.com."
    elif [ "$1" = scripts ] && ! has_linters; then
        echo "ShellCheck, Ruff, mypy or ESLint is missing. Put micromamba on the PATH and run" \
            "tests/rigs/runner/install."
    elif [ "$1" = docs ] && ! has_docs_tools; then
        echo "MkDocs or Vale is missing. Put micromamba on the PATH and run tests/rigs/runner/install."
    fi
}
