# Inputs: backup keeps_etcd restarts
# Includes: ../retry.sh ../ownServers.sh ../endServers.sh ../release/stopForRollback.sh
# Requires: ../release/backup.sh

# Restores the files that this run has replaced. etcd's data is never copied. Follows stopForRollback.sh.
if [ -e "$backup/activated" ]; then
    kept=
    ! $keeps_etcd || kept=$(realpath -m /etc/kubernetes/manifests/etcd.yaml)
    while read -r path; do
        if [[ ! -e $path || $path == "$kept" ]] || cmp -s "$path" "$backup/files$path" || cmp -s "$path" "$backup/next$path"; then continue; fi
        cp -p --backup=numbered "$path" "$backup/edited-${path##*/}"
        echo "$(hostname): warning: $path was edited during the upgrade; that version is saved as $backup/edited-${path##*/}"
    done < <(find "$backup/next" -type f -printf '/%P\n')
    replace_all "$backup/files" ! -path "$backup/files$kept"
    timeout 300 sync -f /etc/kubernetes /var/lib/kubelet
    rm "$backup/activated"
fi
# The last call of a rollback restarts nothing.
[ ${#restarts[@]} -gt 0 ] || rm -f "$backup/run"
