# Inputs: manifest unit work
# Requires: ../members/etcdBinary.sh

# Makes sure that another installer's host has what makeData.sh runs, before anything is stopped. kubeadm installs neither etcdctl nor
# etcdutl, so a static pod's are copied to $work/bin. Needs etcdBinary.sh.
tools=$work/bin
mkdir -p "$tools" && chmod 0700 "$work" || exit 1
PATH=$tools:$PATH
for name in etcdctl etcdutl; do
    [[ -n ${manifest-} && ! -e $tools/$name ]] || continue
    { pid=$(own_etcd) && cp "/proc/$pid/root/usr/local/bin/$name" "$tools/part" || copy_etcd_from_image "$tools/part" "$work/image" "$name"; } 2>/dev/null &&
        chmod 0700 "$tools/part" && mv "$tools/part" "$tools/$name"
done

# Some images of etcd 3.5 lack etcdutl; etcdctl has its commands until 3.6.
can_restore() { [[ $(timeout 30 "$1" snapshot restore --help 2>&1) == *--bump-revision* ]]; }
can_restore etcdutl || rm -f "$tools/etcdutl"
can_restore etcdutl || { can_restore etcdctl && ln -s "$(type -P etcdctl)" "$tools/etcdutl"; } ||
    { echo "this host has no etcdutl 3.5.10 or later; install it in /usr/local/bin from a release of the cluster's minor version of etcd" >&2; exit 1; }
for name in etcdctl ${unit:+etcd} curl ip openssl unshare; do
    type -P "$name" >/dev/null || { echo "this host lacks $name; install it" >&2; exit 1; }
done
