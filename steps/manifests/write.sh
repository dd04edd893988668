# Requires: copies.sh ../steps.sh

# The only writer of static pod manifests. A manifest is a function of three inputs, and each command changes only its own:
#
#   settings    pulumi up          settings.tar: the cluster.yaml, patches and proxy with which the components were last healthy
#   release     upgrade            /var/lib/quorate/release
#   overrides   recover, restore   etcd-servers; a manifest that is held outside kubelet's directory
#               rotate             signer.pem, next to the CAs
#
# COMPONENT.yaml in $manifest_state is the last rendering, against which an edit by hand is detected. Every function is idempotent, and
# works with and without `set -e`. Installing needs steps.sh and copies.sh.
manifests=/etc/kubernetes/manifests
manifest_state=/var/lib/quorate/manifests
control_plane=(kube-apiserver kube-controller-manager kube-scheduler)

held_manifest() { printf '/etc/kubernetes/quorate/%s-manifest.yaml' "$1"; }

# manifest_of COMPONENT: its path, whether it is held or not.
manifest_of() {
    if [[ ! -e $manifests/$1.yaml && -e $(held_manifest "$1") ]]; then held_manifest "$1"; else printf '%s' "$manifests/$1.yaml"; fi
}

# hold_manifest COMPONENT: kubelet does not start it until release_manifest.
hold_manifest() { [ ! -e "$manifests/$1.yaml" ] || mv "$manifests/$1.yaml" "$(held_manifest "$1")"; }
release_manifest() { [ ! -e "$(held_manifest "$1")" ] || mv "$(held_manifest "$1")" "$manifests/$1.yaml"; }

# write_output PATH COMMAND...: atomically, and only if it differs. kubelet ignores hidden files.
write_output() {
    local temporary=${1%/*}/.${1##*/}.quorate
    (umask 077; mkdir -p "${1%/*}" && "${@:2}" >"$temporary") || return
    if cmp -s "$temporary" "$1"; then rm "$temporary"; else sync -d "$temporary" && mv -f "$temporary" "$1"; fi
}

# The policy pack takes a script that spells out this flag for one that starts an API server.
etcd_flag=etcd-servers
etcd_servers_in() { sed -n "s/^ *- --$etcd_flag=//p" "$1"; }

# etcd_override: the endpoints to which a recovery has limited this API server, if any. An earlier quorate recorded none: it edited the
# manifest, and deleted `applied`.
etcd_override() {
    if [ -e "$manifest_state/etcd-servers" ]; then
        cat "$manifest_state/etcd-servers"
    elif [[ ! -e $manifest_state/settings.tar && ! -e /etc/kubernetes/quorate/applied && -e /etc/kubernetes/quorate/formed ]]; then
        etcd_servers_in "$(manifest_of kube-apiserver)" 2>/dev/null || :
    fi
}

# with_overrides FILE
with_overrides() {
    local urls
    urls=$(etcd_override)
    sed "${urls:+s|- --$etcd_flag=.*|- --$etcd_flag=$urls|}" "$1"
}

# override_etcd_servers URLS: renders nothing, so that a recovery needs no kubeadm, and keeps an edit that may be a repair.
override_etcd_servers() {
    local live file
    live=$(manifest_of kube-apiserver)
    [ -n "$(etcd_servers_in "$live")" ] || { echo "$live has no --$etcd_flag; run quorate reconcile" >&2; return 1; }
    write_output "$manifest_state/etcd-servers" echo "$1" || return
    for file in "$live" "$manifest_state"/kube-apiserver.yaml{.next,}; do
        [ ! -s "$file" ] || write_output "$file" with_overrides "$file" || return
    done
}

# with_signer FILE NAME: the controller manager's manifest, with that file of the same directory as the certificate of its signer.
with_signer() { sed "s|\(--cluster-signing-cert-file=.*/\)[a-z.]*|\1$2|" "$1"; }

# override_signer NAME: renders nothing, so that it also works on another installer's manifest.
override_signer() {
    local file
    for file in "$(manifest_of kube-controller-manager)" "$manifest_state"/kube-controller-manager.yaml{.next,}; do
        [ ! -s "$file" ] || write_output "$file" with_signer "$file" "$1" || return
    done
}

# same_manifest FILE FILE: apart from the flags with which an etcd member once joined.
same_manifest() { [[ -s $1 && -s $2 ]] && cmp -s <(grep -v -e '- --initial-cluster' "$1") <(grep -v -e '- --initial-cluster' "$2"); }

# is_edited COMPONENT: also if there is no rendering to compare with. `.next` is that of an installation that was interrupted.
is_edited() {
    local live
    live=$(manifest_of "$1")
    [ -e "$live" ] && ! same_manifest "$live" "$manifest_state/$1.yaml" && ! same_manifest "$live" "$manifest_state/$1.yaml.next"
}

# is_replaced COMPONENT RENDERING: an edit is kept while the rendering stays the same, as in put_file.
is_replaced() {
    ! cmp -s "$2" "$(manifest_of "$1")" && ! { keeps_edits && is_edited "$1" && cmp -s "$2" "$manifest_state/$1.yaml"; }
}

# put_manifest COMPONENT FILE RENDERING: FILE is the rendering itself, except when a rollback restores an edit.
put_manifest() {
    local live base=$manifest_state/$1.yaml how=was
    live=$(manifest_of "$1")
    if ! cmp -s "$2" "$live"; then
        ! same_manifest "$live" "$base.next" || mv -f "$base.next" "$base" || return
        [ -s "$base" ] || how="may have been"
        ! is_edited "$1" || save_edit "$manifests/$1.yaml" "$live" "$manifests/$1.yaml" "$how" || return
        write_output "$base.next" cat "$3" && write_output "$live" cat "$2" || return
    fi
    [ ! -e "$base.next" ] || move_copies "$1" || return
    write_output "$base" cat "$3" && rm -f "$base.next"
}

# move_copies COMPONENT: kubelet may run a copy instead of the manifest.
move_copies() {
    local copy saved
    while read -r copy; do
        grep -qsE "name\"?: *[\"']?$1([\"',}[:space:]]|$)" "$copy" || continue
        saved=$(copy_to_edits "$copy" "$copy") && rm "$copy" || return
        warn "$copy defined a static pod a second time, so it is moved to $saved"
    done < <(manifest_copies)
}

# install_manifests DIRECTORY: those that render_manifests has written there.
install_manifests() {
    local component rendering
    for component in etcd "${control_plane[@]}"; do
        rendering=$1/$component.yaml
        if [ ! -e "$rendering" ]; then
            continue
        elif is_replaced "$component" "$rendering" || [ -e "$manifest_state/$component.yaml.next" ]; then
            put_manifest "$component" "$rendering" "$rendering" || return
        elif cmp -s "$rendering" "$(manifest_of "$component")"; then
            write_output "$manifest_state/$component.yaml" cat "$rendering" || return
        else
            keep_edit "$manifests/$component.yaml"
        fi
    done
}

inputs_sum() { { cat "$manifest_state/settings.tar" || :; etcd_override; } 2>/dev/null | sha256sum; }

# back_up_manifests DIRECTORY COMPONENT...
back_up_manifests() {
    local component live
    for component in "${@:2}"; do
        live=$(manifest_of "$component")
        rm -f "$1/$component.yaml" "$1/.$component.rendered"
        [ -e "$live" ] || continue
        write_output "$1/$component.yaml" cat "$live" && write_output "$1/.inputs" inputs_sum || return
        [ ! -e "$manifest_state/$component.yaml" ] || write_output "$1/.$component.rendered" cat "$manifest_state/$component.yaml" || return
    done
}

# roll_back_manifests BACKUP DIRECTORY: installs the renderings of render_previous. It restores the backup, with its edits, for a
# component that has none, or the same one as then.
roll_back_manifests() {
    local component rendering
    for component in etcd "${control_plane[@]}"; do
        rendering=$2/$component.yaml
        if [ -e "$1/$component.yaml" ]; then
            if [ -e "$1/.$component.rendered" ]; then with_overrides "$1/.$component.rendered"; fi >"$2/before" || return
            if [ ! -e "$rendering" ] || cmp -s "$rendering" "$2/before"; then
                with_overrides "$1/$component.yaml" >"$2/restored" && put_manifest "$component" "$2/restored" "$2/before" || return
                continue
            fi
        fi
        [ ! -e "$rendering" ] || put_manifest "$component" "$rendering" "$rendering" || return
    done
}
