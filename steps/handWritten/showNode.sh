# Inputs: manifests
# Includes: ../ownServers.sh

# Describes how a node's API server shuts down, and what else balances the API there, as lines of a key, a tab and a value. Needs
# ownServers.sh.
for pid in $(own_servers '([^ ]*/)?kube-apiserver'); do
    printf 'api-server\tyes\n'
    tr '\0' '\n' <"/proc/$pid/cmdline" | grep '^--shutdown-' | sed 's/^/flag\t/'
done
grep -sE '^ *(- kube-apiserver|terminationGracePeriodSeconds:)' "$manifests/kube-apiserver.yaml" | sed 's/^/line\t/'
! pgrep -x kube-vip >/dev/null || printf 'kube-vip\tyes\n'
