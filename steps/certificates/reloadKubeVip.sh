# Requires: ../endServers.sh

# After renewControlPlane.sh, whose exit status it keeps. As a static pod, kube-vip reads admin.conf only at its start, and would lose
# the VIP when the previous certificate expires. kubelet starts it again. Needs endServers.sh.
status=$?
end_servers '([^ ]*/)?kube-vip' 10 && exit "$status"
