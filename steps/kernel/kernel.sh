# Inputs: defaults_file modules node_was_ready sysctls
# Includes: ../restartGate.sh isLoaded.sh
# Requires: ../steps.sh

# Loads $modules and sets $sysctls, and writes the files for the next boot only once that has worked. Needs steps.sh, restartGate.sh and
# isLoaded.sh.
modules_file=/etc/modules-load.d/quorate-node.conf
# After the distribution's 99-sysctl.conf.
sysctls_file=/etc/sysctl.d/99-zz-quorate.conf
# Both have lines of KEY = VALUE: from before quorate first set the key, and from before this run. A reboot undoes the run, too.
originals=/var/lib/quorate/original-sysctls
undo=/run/quorate-sysctls

# put_lines PATH LINE...: without lines, there is no file.
put_lines() {
    if [ $# = 1 ]; then remove_file "$1"; else put_file 0644 "$1" < <(printf '%s\n' "${@:2}"); fi
}

load_modules() {
    local module said
    for module in "${modules[@]}"; do
        declares module "$module"
        ! is_loaded "$module" || continue
        changed "module $module"
        # As at boot.
        said=$(timeout 60 modprobe --use-blacklist "$module" 2>&1) || true
        is_loaded "$module" ||
            refuse "could not load $module of kernelModules: ${said:-/etc/modprobe.d disables it}; correct the name, add the package that has it to packages, or enable it"
    done
}

value_of() { timeout 10 sysctl -n "$1" | tr -s '\t\n ' ' ' | sed 's/^ //; s/ $//'; }

# has_key FILE KEY
has_key() { [ -e "$1" ] && awk -v key="$2" '$1 == key { found = 1 } END { exit !found }' "$1"; }

# set_value KEY VALUE: sets `why` on failure. Some versions of sysctl exit with 0 after an error.
set_value() { why=$(timeout 60 sysctl -qw "$1=$2" 2>&1) && [ -z "$why" ]; }

# note_value FILE KEY: unless the file has the key.
note_value() {
    local value
    ! has_key "$1" "$2" || return 0
    value=$(value_of "$2") || return
    mkdir -p "${1%/*}"
    printf '%s = %s\n' "$2" "$value" >>"$1"
    sync -d "$1"
}

# roll_back REASON
roll_back() {
    local key value
    [ ! -e "$undo" ] || while read -r key _ value; do set_value "$key" "$value" || echo "$why"; done < <(tac "$undo")
    await_rollback
    rm -f "$undo"
    settle
    refuse "$1, so its sysctls were rolled back; correct the configuration and run pulumi up again"
}

is_declared() { has_key <(printf '%s\n' "${sysctls[@]}") "$1"; }

restore_removed() {
    local key value
    [ -e "$originals" ] || return 0
    while read -r key _ value; do
        # The step `prepare` has set its default again.
        if is_declared "$key" || has_key "$defaults_file" "$key"; then continue; fi
        { note_value "$undo" "$key" && set_value "$key" "$value"; } || warn "$key keeps its value until the next reboot"
    done <"$originals"
}

set_declared() {
    local line key value
    for line in "${sysctls[@]}"; do
        read -r key _ value <<<"$line"
        { note_value "$originals" "$key" && note_value "$undo" "$key"; } ||
            roll_back "its kernel has no $key (if a module provides it, add that to kernelModules)"
        set_value "$key" "$value" || roll_back "its kernel refuses $line ($why)"
        # The kernel may print it in another notation.
        declares sysctl "$key" "$(value_of "$key")"
    done
}

apply_sysctls() {
    local key value
    if [ -e /etc/kubernetes/kubelet.conf ] && is_node_ready; then : >"$node_was_ready"; fi
    restore_removed
    set_declared
    [ ! -e "$undo" ] || while read -r key _ value; do
        [ "$(value_of "$key")" = "$value" ] || changed "sysctl $key"
    done <"$undo"
    ! is_changed "sysctl " || await_node || roll_back "the node did not stay Ready ($why)"
}

forget_removed() {
    local key value
    [ -e "$originals" ] || return 0
    while read -r key _ value; do
        ! is_declared "$key" || printf '%s = %s\n' "$key" "$value"
    done <"$originals" >"$originals.new"
    sync -d "$originals.new"
    mv -f "$originals.new" "$originals"
}

load_modules
put_lines "$modules_file" "${modules[@]}"
if [ ${#sysctls[@]} != 0 ] || [ -s "$originals" ]; then apply_sysctls; fi
put_lines "$sysctls_file" "${sysctls[@]}"
forget_removed
rm -f "$undo" "$node_was_ready"
