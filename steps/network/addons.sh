# Applies the add-ons that every node needs; server-side, so that fields of other owners stay. Needs addonChanges.sh and deleteAddon.sh.
export KUBECONFIG=/etc/kubernetes/admin.conf
apply_objects "$manifest" before_change
after_change "$manifest"

# find_foreign FILE: notes the objects of this manifest that exist, but are not quorate's.
foreign=/run/quorate-foreign
find_foreign() {
    kubectl get --request-timeout=30s --ignore-not-found -f "$1" --no-headers \
        -o "custom-columns=KIND:.kind,NAME:.metadata.name,OURS:.metadata.labels.${addon_label//./\\.}" |
        awk '$3 == "<none>" { print $1 "/" $2 }' >$foreign
}

for item in "${enabled[@]}"; do
    read -r addon key image <<<"$item"
    file=${manifest%.yaml}-$addon.yaml
    wait_for 120 "the API to list the objects of $addon" find_foreign "$file"
    if [ -s $foreign ]; then
        why="the cluster already has $(head -n 1 $foreign). Uninstall your own $addon"
    elif [ -z "$(limited 60 ctr -n k8s.io images ls -q "name==$image")" ]; then
        why="the bundle or mirror has no $image. Add it"
    else
        apply_objects "$file"
        continue
    fi
    # A restore applies the files that are here.
    rm -f "$file"{,.applied}
    [[ " ${required[*]} " != *" $addon "* ]] || refuse "$addon cannot be installed: $why, or set $key: false"
    warn "$addon was not installed: $why and set $key: true, or set $key: false"
done
rm -f $foreign

for item in "${disabled[@]}"; do
    read -ra words <<<"$item"
    rm -f "${manifest%.yaml}-${words[0]}.yaml"{,.applied}
    delete_addon "${words[@]}"
done
