# Inputs: flags variables
# Includes: ../handWritten/process.sh

# Describes each kube-vip in the host's network namespace, as lines of a key, a tab and a value; `pid` starts a process. Only the
# listed flags and variables are printed, because others hold BGP passwords. Needs process.sh.
for pid in $(pgrep -x kube-vip); do
    [ "/proc/$pid/ns/net" -ef /proc/self/ns/net ] || continue
    printf 'pid\t%s\nsupervisor\t%s\nhostname\t%s\n' "$pid" "$(supervisor "$pid")" "$HOSTNAME"
    tr '\0\n' '\n ' <"/proc/$pid/cmdline" | awk -v wanted="^($flags)(=|\$)" '
        open && !/^-/ { print "setting\t" last "=" $0 }
        { open = 0; last = $0 }
        $0 ~ wanted { open = !/=/; print "setting\t" $0 (open ? "=true" : "") }'
    tr '\0\n' '\n ' <"/proc/$pid/environ" | grep -E "^($variables)=." | sed 's/^/setting\t/'
    ! command -v nft >/dev/null || printf 'nft\tyes\n'
    for run in var/run run; do
        timeout 5 grep -sxE -m1 '[a-z0-9-]+' "/proc/$pid/root/$run/secrets/kubernetes.io/serviceaccount/namespace"
    done | sed 's/^/namespace\t/'
    timeout 10 ss -Htnp state established | awk -v own="pid=$pid," 'index($0, own) { print "peer\t" $4 }'
done
