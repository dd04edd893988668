# Begins a run of a step, if need be and allowed, waits for its end, and prints what has become of it. Nothing here polls while it
# runs: its unit holds a lock on the folder of its name.
steps=$folder/$unit
run=$steps/$attempt
[ "$(cat /proc/sys/kernel/random/boot_id)" = "$boot_id" ] || { echo rebooted; exit 0; }

# Only one session at a time begins something, under the lock of all steps. A run of the same name that is under way is joined:
# scripts are idempotent, so its end is as good.
begin() {
    [ -e "$run/claimed" ] && return
    mkdir -p "$steps"
    if ! flock --nonblock --shared "$steps" true; then
        [ -e "$run" ] || ln -s "$(readlink "$steps/current")" "$run"
        return
    fi
    if [ ! -e "$run/main" ]; then
        mkdir -p "$run"
        printf '%s\n' "$script" >"$run/script"
        printf '%s\n' "$main" >"$run/main.new"
        mv "$run/main.new" "$run/main"
    fi
    ln -sfn "$attempt" "$steps/current"
    start_unit || return 1
    for _ in $(seq 500); do
        [ -e "$run/claimed" ] && return
        sleep 0.02
    done
    echo "its unit was started, but does not run the step" >&2
    return 1
}

# systemd gives a unit the host's locale, and what its administrator has set for all units; `environment` takes that away. It may
# have to be asked again while it still clears away a unit of that name.
start_unit() {
    local said tries=0
    until said=$(systemd-run --quiet --collect --unit="$unit" "${environment[@]}" bash "$run/main" 2>&1); do
        [ -e "$run/claimed" ] && return
        [ $((tries += 1)) -lt 50 ] || { echo "its unit cannot be started: $said" >&2; return 1; }
        sleep 0.1
    done
}

if [ ! -e "$run/claimed" ]; then
    [ "$mode" = begin ] || { echo "not begun"; exit 0; }
    umask 077
    mkdir -p "$folder"
    ( flock 9; begin ) 9<"$folder" || exit 1
fi
[ -e "$run/status" ] || flock --shared --wait "$seconds" --conflict-exit-code 75 "$steps" true
waited=$?
if [ -e "$run/status" ]; then
    echo "ended $(cat "$run/status")"
    cat "$run/stdout"
    cat "$run/stderr" >&2
elif [ $waited = 75 ]; then
    echo running
else
    system=$(timeout 120 systemctl is-system-running 2>/dev/null)
    case $system in "" | unknown | stopping) echo stopping ;; *) echo killed ;; esac
fi
exit 0
