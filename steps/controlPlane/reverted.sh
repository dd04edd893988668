declares manifests "$configuration"
# steps/drift/manifests.sh compares with these, because earlier steps of a later pulumi up write the same files.
if [ -n "${has_baseline-}" ]; then
    cat cluster.yaml $baseline/files/var/lib/quorate/proxy >$baseline/found.inputs 2>/dev/null || true
fi
# If a change was interrupted and then reverted, Pulumi does not rerun the member's step, whose recorded script is the reverted one.
if [ -e applying ] && [ "$(cat applied 2>/dev/null)" = "$configuration" ]; then
    changed "interrupted settings reverted"
    with_proxy limited 120 kubeadm init phase control-plane all --config cluster.yaml
fi
