# Inputs: own_disk series moment()
# Includes: retention.sh
# Requires: stores.sh

# Retention on another installer's host. It replaces functions of stores.sh and retention.sh, and those that only a timer has.

# shellcheck disable=SC2317 # the other parts call these
{
    # names_with ENDING: node names may be DNS names here.
    names_with() { sed -n "s/^[0-9]* \($series-[0-9T]*Z-[A-Za-z0-9_.-]*\)${1//./\\.}\$/\1/p" | sort; }

    latest() { printf '%s-%s\n' "$series" "$(moment $((EPOCHSECONDS + 300)))"; }

    # Nothing is uploaded, so there are no upload markers.
    markers() { :; }

    # judged STORE: the operator's timer also takes on-demand snapshots, so those without a label count as scheduled.
    judged() {
        local name labeled=() scheduled=()
        for name in $(whole_in "$1" | sort -r); do
            if grep -q '"label":' "$own_disk/$name.json"; then labeled+=("$name"); else scheduled+=("$name"); fi
        done
        [ ${#labeled[@]} = 0 ] || printf '%s\n' "${labeled[@]}" | judge
        # No name contains a slash.
        [ ${#scheduled[@]} = 0 ] || printf '%s\n' "${scheduled[@]}" | on_demand=/ judge
        broken "$1"
    }
}
