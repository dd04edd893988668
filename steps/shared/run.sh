# Runs the steps in `script` (steps/remoteCommand.ts) one at a time, and exits; steps/shared/sharedScripts.ts has the format. Each
# step finds its own complete text in `script`. Nothing runs unless all shared scripts are there.
mapfile -t quorate_lines < <(printf '%s' "${script-}")
quorate_steps=()
for quorate_line in "${quorate_lines[@]}"; do
    case $quorate_line in
        "#: step") quorate_steps+=("") && continue ;;
        "#: include "*)
            quorate_file=/var/lib/quorate/scripts/${quorate_line##* }
            [ -s "$quorate_file" ] || { echo "$HOSTNAME: $quorate_file is missing; run pulumi up --replace '**:Command::HOST-accept' for this host" >&2; exit 1; }
            quorate_line=$(<"$quorate_file")
            ;;
        "#: text "*) quorate_line=${quorate_line#"#: text "} ;;
    esac
    [ ${#quorate_steps[@]} = 0 ] || quorate_steps[-1]+=$quorate_line$'\n'
done
for script in "${quorate_steps[@]}"; do
    # Not in a condition, where `set -e` would have no effect.
    (eval "$script")
    quorate_status=$?
    [ $quorate_status = 0 ] || exit $quorate_status
done
exit 0
