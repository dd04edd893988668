# Inputs: beginning kept manifest
# Requires: asPod.sh

# Follows asPod.sh on another installer's host, where $kept is outside /etc, and so may be on another file system. The manifest is deleted
# only once its copy is complete, and a manifest that was cut short never replaces that copy. It is never edited: a new member starts from
# the copy $beginning.
forbid_start() {
    if [ -e "$manifest" ] && { ! is_parked || grep -qs image "$manifest"; }; then
        mkdir -p "${kept%/*}" && cp -a --remove-destination "$manifest" "$kept.new" && sync -f "${kept%/*}" &&
            mv -f "$kept.new" "$kept" && sync -f "${kept%/*}" || return
    fi
    rm -f "$manifest" "$beginning" && sync -f "${manifest%/*}"
}
allow_start() {
    is_parked || return 0
    cp -a --remove-destination "$kept" "$manifest" && sync -f "${manifest%/*}" && rm -f "$beginning" && rm "$kept"
}
is_parked() { [[ -e $kept || -L $kept ]]; }
has_member() { [ -e "$manifest" ] || is_parked; }
may_start() { [[ -e $manifest || -e $beginning ]]; }
# Restarts a member that has its data with the installer's manifest. kubelet is stopped meanwhile, so no later restart is pending.
has_begun() {
    is_parked || return 0
    timeout 120 systemctl stop kubelet && end_member 60 && allow_start
    local status=$?
    start_member && return "$status"
}
