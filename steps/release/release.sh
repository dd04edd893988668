# Requires: ../steps.sh

# A host's active release is a file on the host, because a restore takes etcd back in time.
active_release=/var/lib/quorate/release
# `release` names it; `files/` has the binaries that differ from the installed ones, and SHA256SUMS their checksums.
staged_directory=/usr/local/lib/quorate/staged

# with_release FILE: copies standard input with the versions of that release; unchanged if there is no such file.
with_release() {
    local key value edits=(-e '') tag='[[:alnum:]._-]*'
    [ ! -e "$1" ] || while IFS='=' read -r key value; do
        case $key in
            kubernetes) edits+=(-e "s|^kubernetesVersion: .*|kubernetesVersion: v$value|") ;;
            etcd) edits+=(-e "s|^\( *imageTag:\) .*|\1 $value-0|") ;;
            pause) edits+=(-e "s|\(registry.k8s.io/pause:\)$tag|\1$value|") ;;
            coredns) edits+=(-e "s|\(coredns/coredns:\)$tag|\1v$value|") ;;
            flannel) edits+=(-e "s|\(flannel-io/flannel:\)$tag|\1v$value|") ;;
        esac
    done <"$1"
    sed "${edits[@]}"
}

# put_versioned MODE PATH: put_file, with the versions of the active release. In a pipe, a failure would leave an empty file.
# shellcheck disable=SC2317 # not every script writes such a file
put_versioned() {
    local text
    text=$(with_release "$active_release")
    put_file "$@" with_release "$active_release" <<<"$text"
}

# recorded_release: turns kubeadm's ClusterConfiguration on standard input into the lines of a release that it determines.
# shellcheck disable=SC2317 # not every script reads the cluster
recorded_release() { sed -n -e 's/^kubernetesVersion: v/kubernetes=/p' -e 's/^ *imageTag: \(.*\)-0$/etcd=\1/p'; }
