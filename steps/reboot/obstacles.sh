# Inputs: programs units

# Prints why a host cannot be rebooted safely, one reason a line. Changes nothing.
for program in "${programs[@]}"; do
    command -v "$program" >/dev/null || echo "$program is missing: install it"
done

for unit in "${units[@]}"; do
    case $(timeout 10 systemctl is-enabled "$unit" 2>/dev/null) in
        # Another unit may start it.
        disabled) [ -z "$(timeout 10 systemctl show --property=WantedBy,RequiredBy,BoundBy --value "$unit")" ] || continue ;;
        enabled-runtime | masked) ;;
        *) continue ;;
    esac
    echo "$unit would not start at boot: run \`systemctl enable $unit\`"
done

# `swapoff -a` lasts only until the next boot. A kubelet that runs with swap now tolerates it.
if [[ " ${units[*]} " == *" kubelet "* && -z $(timeout 10 swapon --noheadings --show) ]] &&
    [ -n "$(awk '$1 !~ /^#/ && $3 == "swap" && $4 !~ /noauto/' /etc/fstab 2>/dev/null)" ] &&
    [ "$(timeout 10 systemctl is-enabled swap.target 2>/dev/null)" != masked ] &&
    ! grep -qsE '^failSwapOn: *false' /var/lib/kubelet/config.yaml /etc/kubernetes/kubelet-config.yaml &&
    ! timeout 10 systemctl cat kubelet | grep -qE '^[^#]*(swapoff|fail-swap-on=false)'; then
    echo "the next boot would turn swap on, and kubelet would refuse to start: comment out the swap line in /etc/fstab"
fi
