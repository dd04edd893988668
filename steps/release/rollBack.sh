# Inputs: backup manifests rendered restarts
# Includes: ../manifests/write.sh ../manifests/render.sh ../manifests/copies.sh backup.sh ../retry.sh ../ownServers.sh
# Includes: ../endServers.sh switch.sh stopForRollback.sh

# Restores what this run has replaced. etcd's data is never copied. Needs switch.sh, and follows stopForRollback.sh.
# Manifests last: after a power loss, kubelet must not be newer than its API server.
replace_all "$backup/files" ! -path '*/manifests/*'
if [ -e "$backup/manifests" ]; then
    render_previous "$rendered" "$backup/release" "$backup/files$manifests"
    roll_back_manifests "$backup/files$manifests" "$rendered"
    rm -rf "$rendered"
fi
sed '\|/manifests/|d' "$backup/absent" | xargs -r rm -f
switch_to "$backup/release"
# The last call of a rollback restarts nothing. Afterwards `pulumi up` may change the host, so a resumed run needs a new backup.
[ ${#restarts[@]} -gt 0 ] || rm -f "$backup/run"
