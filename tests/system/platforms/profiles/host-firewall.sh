# shellcheck shell=bash
# ufw on one node and firewalld on the other. They allow the ports of docs/reference/ports.md, the
# kubelet's port, and traffic from and to pods: https://docs.k3s.io/installation/requirements#operating-systems
prepare_cluster() {
    run_with_firewalls n1 <<'END'
cp /usr/share/ufw/iptables/*.rules /usr/share/ufw/ufw.conf /etc/ufw
ufw allow from 10.89.0.2 to any port 10250 proto tcp
ufw route allow from 10.244.0.0/16
ufw route allow to 10.244.0.0/16
ufw allow from 10.89.0.8/29 to any port 7946 proto udp
ufw allow from 10.89.0.2 to any port 17472 proto tcp
ufw --force enable
END
    run_with_firewalls n2 <<'END'
configure() { firewall-offline-cmd --quiet "$@"; }
allow() { configure --add-rich-rule="rule family=ipv4 source address=$1 port port=$2 protocol=$3 accept"; }
allow 10.89.0.2 10250 tcp
configure --zone=trusted --add-source=10.244.0.0/16
configure --new-policy=pods
configure --policy=pods --add-ingress-zone=ANY
configure --policy=pods --add-egress-zone=trusted
configure --policy=pods --set-target=ACCEPT
allow 10.89.0.8/29 7946 udp
allow 10.89.0.2 17472 tcp
# Without polkit, which the bus would start on demand, firewalld authorizes root.
rm -rf /usr/share/dbus-1/system-services
mkdir /run/dbus
dbus-daemon --system --nosyslog
firewalld --log-target=file
timeout 120 sh -c 'until firewall-cmd --state; do sleep 3; done'
END
    # The kubelet listens on this port, so only a firewall can keep the client from connecting.
    for ip in 10.89.0.11 10.89.0.12; do
        if cluster run client timeout 3 bash -c ": </dev/tcp/$ip/10250" 2>/dev/null; then
            echo "platforms: The firewall of $ip is not active. See the output above." >&2
            return 1
        fi
    done
}

# run_with_firewalls NODE <SCRIPT: the firewalls' files exist only in a private mount namespace on the node, so that
# they are never installed on this machine.
run_with_firewalls() {
    # shellcheck disable=SC2016 # The inner shell expands the variables.
    cluster run "$1" unshare --mount bash -euc '
        mount -t tmpfs tmpfs /run
        mount -t tmpfs tmpfs /var/log
        for folder in /etc /usr; do
            mkdir -p /run/{upper,work}$folder
            mount -t overlay -o lowerdir=$folder,upperdir=/run/upper$folder,workdir=/run/work$folder overlay $folder
            cp -r "$0$folder/." $folder
        done
        [ ! -d "$0/lib" ] || cp -r "$0/lib/." /usr/lib
        eval "$1"' "$CLARION_TOOLS/firewalls" "$(cat)"
}
