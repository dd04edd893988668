# Inputs: active_release images phases staged_directory
# Includes: release.sh ../manifests/write.sh ../manifests/render.sh ../manifests/copies.sh staged.sh

# Prints what the plan of an upgrade needs to know about a host, and changes nothing. Needs release.sh and staged.sh.
[ ! -e "$active_release" ] || sed 's/^/active /' "$active_release"
[ -e "$staged_directory/release" ] || exit 0
sed 's/^/staged /' "$staged_directory/release"
! cmp -s "$active_release" "$staged_directory/release" || exit 0

damaged=$(damaged_files)
[ -z "$damaged" ] || { awk '{ print "damaged", $0 }' <<<"$damaged"; exit 0; }
echo "binary kubernetes $(timeout 30 "$(next_binary kubeadm)" version -o short 2>&1 | head -n 1)"
echo "binary etcd $(timeout 30 "$(next_binary etcdctl)" version 2>&1 | head -n 1)"
[ ${#images[@]} -gt 0 ] || exit 0

echo "binary containerd $(timeout 30 "$(next_binary containerd)" --version 2>&1 | head -n 1)"
present=$(timeout 60 ctr -n k8s.io images ls -q) || exit
for image in "${images[@]}"; do grep -qxF "$image" <<<"$present" || echo "missing $image"; done
[ ${#phases[@]} -gt 0 ] || exit 0

scratch=$(mktemp -d /run/quorate-inspect.XXXXXX) || exit
trap 'rm -rf "$scratch"' EXIT
render_staged "$scratch" || exit
for manifest in "$scratch"/*.yaml; do
    # No context and no bootstrap flags: they may hold a proxy's password and etcd's cluster token.
    diff --unchanged-line-format= --old-line-format="diff ${manifest##*/} -%L" --new-line-format="diff ${manifest##*/} +%L" \
        "$(manifest_of "$(basename "$manifest" .yaml)")" "$manifest" | grep -v -e --initial-cluster -e '://.*@'
done
exit 0
