#!/usr/bin/env bash
# Boots one node. This script runs as PID 1 of the node's namespaces, so killing it kills all of the node's containers.
# The "join" stage enters the node's cgroups and restarts the script in a new cgroup namespace, at the "boot" stage.
set -euo pipefail
stage=$1 node=$2 cgroup_list=$3 state=$4 tools=$5 node_ips=$6 init=$7
folder=$state/node/$node

if [ "$stage" = join ]; then
    while read -r cgroup; do echo $$ >"$cgroup/cgroup.procs"; done <"$cgroup_list"
    exec unshare --cgroup bash "$0" boot "${@:2}"
fi

# Mounts a new /sys, which shows only the node's interfaces and cgroups.
mount_sys() {
    local mounts target type options
    mounts=$(findmnt --raw --noheadings --types cgroup,cgroup2 --output TARGET,FSTYPE,FS-OPTIONS)
    umount --lazy /sys
    mount -t sysfs sysfs /sys
    mount -t tmpfs tmpfs /sys/fs/cgroup
    while read -r target type options; do
        [[ $target == /sys/fs/cgroup* ]] || continue
        mkdir -p "$target"
        mount -t "$type" -o "${options%%,release_agent=*}" "$type" "$target"
        # With cgroup v1, controllers that share a hierarchy are also reachable by their own names.
        if [[ $target == *,* ]]; then
            for controller in $(basename "$target" | tr , ' '); do ln -s "$target" "/sys/fs/cgroup/$controller"; done
        fi
    done <<<"$mounts"
}

# With cgroup v2, the root of the namespace can delegate controllers to containers only if it contains no processes.
delegate_cgroup_controllers() {
    [ -e /sys/fs/cgroup/cgroup.controllers ] || return 0
    mkdir /sys/fs/cgroup/init
    echo $$ >/sys/fs/cgroup/init/cgroup.procs
    sed 's/[^ ]\+/+&/g' /sys/fs/cgroup/cgroup.controllers >/sys/fs/cgroup/cgroup.subtree_control
}

# Replaces the folders that Kubernetes components use by default. Their contents survive a power failure.
mount_disk() {
    local target
    for target in /var/lib/kubelet /var/lib/containerd /var/lib/cni /var/log/pods /var/log/containers; do
        mkdir -p "$folder/disk$target" "$target"
        mount --bind "$folder/disk$target" "$target"
    done
    mkdir -p /etc/cni/net.d /run/containerd /run/netns
    mount --bind "$folder/cni" /etc/cni/net.d
    mount -t tmpfs tmpfs /run/containerd
    mount -t tmpfs tmpfs /run/netns
    mount --make-rshared /
}

# Gives the node private copies of the folders that kubeadm, systemd and an administrator write to.
mount_system_folders() {
    local target layers
    for target in /etc /usr /var; do
        layers=$folder/overlay$target
        mkdir -p "$layers"/{upper,work}
        mount -t overlay -o "lowerdir=$target,upperdir=$layers/upper,workdir=$layers/work" overlay "$target"
    done
    mount -t tmpfs -o mode=755 tmpfs /mnt
    mkdir "/mnt${state#/run}"
    mount --bind "$state" "/mnt${state#/run}"
    mount --no-mtab --move /mnt /run
    # systemd would otherwise reset the machine's console and raise its file limits.
    [ ! -e /dev/console ] || mount --bind /dev/null /dev/console
    mount --bind -o ro /proc/sys/fs /proc/sys/fs
}

# Does on the first boot what kubeadm's packages do, and hides the machine's own services and cluster.
install_kubeadm() {
    local files=${0%/*}/kubeadm-files
    [ ! -d "$folder/home" ] || return 0
    rm -rf /etc/systemd/system /etc/kubernetes /var/lib/etcd /etc/{machine-id,hostname,resolv.conf}
    mkdir -p /etc/systemd /etc/kubernetes/manifests /etc/kubelet.d /usr/lib/modules "$folder/home"
    cp -r "$files/units" /etc/systemd/system
    cp -rL "$files/patches" /etc/kubeadm-patches
    cp "$folder/kubelet.yaml" /etc/kubelet.d/test.conf
    install "$files/kubeadm" /usr/local/bin
    ln -sf "$tools/kubeadm/kubeadm" /usr/local/bin/kubeadm.real
    ln -sf "$tools"/kubeadm/{kubectl,kubelet} /usr/local/bin
    systemd-id128 new >/etc/machine-id
    echo '127.0.0.1 localhost' >/etc/hosts
    echo 'nameserver 127.0.0.1' >/etc/resolv.conf
    # CoreDNS exits if its upstream server is a loopback address.
    echo 'nameserver 192.0.2.1' >/etc/pod-resolv.conf
}

mount_sys
hostname "$node"
if [ "$init" = systemd ]; then
    mount_system_folders
    install_kubeadm
    mount_disk
    # These paths keep systemd from loading any unit or generator of the machine.
    exec env --ignore-environment container=other SYSTEMD_UNIT_PATH=/etc/systemd/system:/run/systemd/transient \
        SYSTEMD_GENERATOR_PATH=/nonexistent /lib/systemd/systemd --unit=multi-user.target --log-target=console
fi

delegate_cgroup_controllers
mount_disk

containerd --config "$folder/containerd.toml" >>"$state/log/$node-containerd.log" 2>&1 &
"$tools/kube-proxy" --config="$folder/kube-proxy.yaml" >>"$state/log/$node-kube-proxy.log" 2>&1 &
until ctr version >/dev/null 2>&1; do sleep 0.1; done
exec "$tools/kubelet" --config="$folder/kubelet.yaml" --kubeconfig="$state/$node.kubeconfig" \
    --hostname-override="$node" --node-ip="$node_ips" --v=2 >>"$state/log/$node-kubelet.log" 2>&1
