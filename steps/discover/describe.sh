# Inputs: peer
# Includes: ../ownServers.sh ../apiServer/apiFlag.sh

# Prints `KEY VALUE` lines about a host that another installer has set up, and changes nothing. Arguments and variables of a process may
# hold secrets, so only the named ones are printed. Needs ownServers.sh, apiFlag.sh and $peer.

# flag PID NAME: the last value of --NAME.
flag() {
    tr '\0' '\n' <"/proc/$1/cmdline" | awk -v flag="--$2" '
        previous == flag { value = $0 }
        index($0, flag "=") == 1 { value = substr($0, length(flag) + 2) }
        { previous = $0 }
        END { print value }'
}

# variable PID NAME
variable() { tr '\0' '\n' <"/proc/$1/environ" | sed -n "s/^$2=//p" | tail -n 1; }

# static_pod NAME: the ID of its process. Users can name cgroups of their own, so the owner counts too.
static_pod() {
    local pid
    for pid in $(own_servers "$1"); do
        [ -O "/proc/$pid" ] && echo "$pid" && return
    done
    return 1
}

# Prints the process ID and the unit of an etcd that systemd runs. Kubespray may run a second one for Events.
etcd_unit() {
    local pid unit found=
    for pid in $(pgrep -x etcd); do
        unit=$(ps -ww -o cgroup= -p "$pid" | sed -n 's|.*/\([^/,;]*\)\.service\([,;].*\)\?$|\1|p')
        [[ -n $unit && $(timeout 10 systemctl show --property MainPID --value "$unit") == "$pid" ]] || continue
        [[ -n $found && $unit != etcd ]] || found="$pid $unit"
    done
    echo "$found"
}

echo "boot-id $(cat /proc/sys/kernel/random/boot_id)"
echo "hostname $HOSTNAME"
echo "addresses $(timeout 10 ip -4 -o address show | awk '{ sub("/.*", "", $4); printf "%s ", $4 }')"
# Each IPv6 address, with the first IPv4 address of its interface.
echo "ipv6 $(timeout 10 ip -o address show scope global | awk '
    { sub("/.*", "", $4) }
    $3 == "inet" && !($2 in first) { first[$2] = $4 }
    $3 == "inet6" && $2 in first { printf "%s=%s ", $4, first[$2] }')"
[ -z "$peer" ] || echo "source $(timeout 10 ip -4 -o route get "$peer" | sed -n 's/.* src \([0-9.]*\).*/\1/p')"
[ ! -e /var/lib/quorate/owner ] && [ ! -e /etc/kubernetes/quorate/cluster.yaml ] || echo "own yes"

# From the manifests, because a restore must recognize a control plane whose servers are down.
echo "manifest.advertise-address $(api_flag advertise-address)"
ca=$(api_flag root-ca-file kube-controller-manager)
[ ! -f "$ca" ] || echo "root-ca $(sed -n '/-BEGIN CERTIFICATE-/,/-END CERTIFICATE-/p' "$ca" | base64 -w0)"

if pid=$(static_pod kube-apiserver); then
    echo "api yes"
    for name in advertise-address secure-port client-ca-file etcd-servers etcd-certfile etcd-keyfile encryption-provider-config; do
        echo "api.$name $(flag "$pid" "$name")"
    done
    [ ! -f "$(flag "$pid" encryption-provider-config)" ] || echo "api.encryption-on-host yes"
fi

unit=
pid=$(static_pod etcd) || read -r pid unit <<<"$(etcd_unit)"
if [ -n "$pid" ]; then
    echo "etcd yes"
    echo "etcd.unit $unit"
    for name in data-dir listen-client-urls trusted-ca-file peer-cert-file peer-key-file initial-cluster initial-cluster-state; do
        value=$(flag "$pid" "$name")
        echo "etcd.$name ${value:-$(variable "$pid" "ETCD_$(tr a-z- A-Z_ <<<"$name")")}"
    done
    ! grep -qzxE -e '--force-new-cluster(=true)?|ETCD_FORCE_NEW_CLUSTER=true' "/proc/$pid/"{cmdline,environ} || echo "etcd.force-new-cluster yes"
    for name in CACERT CERT KEY; do
        echo "etcd.ETCDCTL_$name $(variable "$pid" "ETCDCTL_$name")"
    done
    ca=$(flag "$pid" trusted-ca-file)
    [ ! -f "${ca%/*}/healthcheck-client.crt" ] || echo "etcd.healthcheck-client ${ca%/*}/healthcheck-client"
fi
