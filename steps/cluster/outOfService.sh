# Inputs: out_of_service out_of_service_taint
# Requires: ../steps.sh

# Keeps new pods off the workers that are out of service: one that boots may lack the images of kube-proxy and flannel. The annotation
# makes nodes.sh remove the taint when the worker is back in service. Follows nodes.sh.
taint_if_registered() {
    local found recorded
    found=$(kubectl --request-timeout=10s get node "$1" --ignore-not-found -o 'jsonpath={.metadata.name} {.metadata.annotations.quorate\.dev/taints}') || return
    read -r found recorded <<<"$found"
    [ -n "$found" ] || return 0
    [[ " $recorded " == *" $out_of_service_taint "* ]] ||
        kubectl --request-timeout=10s annotate node "$1" --overwrite "quorate.dev/taints=${recorded:+$recorded }$out_of_service_taint" || return
    kubectl --request-timeout=10s taint node "$1" "$out_of_service_taint" --overwrite
}
for name in "${out_of_service[@]}"; do
    wait_for 60 "$name to take the taint $out_of_service_taint" taint_if_registered "$name"
done
