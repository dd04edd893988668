# Inputs: seconds subnet
# Requires: ../retry.sh

# On a node: makes flannel, the CNI configuration and the bridge use the Node's `subnet`. Pods are restarted only if the bridge has another
# subnet; it prints `rebuilt` then. Needs retry.sh.
network=${subnet%/*}
gateway=${network%.*}.$((${network##*.} + 1))/${subnet#*/}

# kubelet restarts it, and its routes and rules stay meanwhile. One in a pod's own network namespace belongs to a nested cluster.
pkill -KILL --exact --ns 1 --nslist net flanneld
if ! retry "$seconds" 1 grep -qsxF "FLANNEL_SUBNET=$gateway" /run/flannel/subnet.env; then
    echo "timed out after $seconds s waiting for flannel to use $subnet; once its pod runs, reboot the host" >&2
    exit 1
fi
grep -qsF "\"$subnet\"" /etc/cni/net.d/10-quorate.conflist || timeout 60 systemctl restart quorate-cni.service || exit 1
# A route to the node that had this subnet before.
timeout 10 ip route flush exact "$subnet" scope global

bridge=$(timeout 10 ip -o -4 addr show dev cni0 2>/dev/null | awk '{ print $4 }')
[[ -n $bridge && $bridge != "$gateway" ]] || exit 0
# Each address file starts with the ID of its pod's sandbox, which kubelet recreates. The bridge goes last, so that a rerun still finds it.
for file in /var/lib/cni/networks/quorate/[0-9]*; do
    [ ! -e "$file" ] || timeout 10 ctr -n k8s.io tasks kill -s KILL "$(head -n 1 "$file" | tr -d '\r')" 2>/dev/null
done
timeout 10 ip link delete cni0 && echo rebuilt
