# Inputs: active_release configuration
# Includes: ../manifests/write.sh ../manifests/render.sh ../manifests/copies.sh

# Prints `restart` if this control plane's `member` step is about to restart its API server. Changes nothing. Needs steps.sh,
# release.sh, write.sh and render.sh.
[[ -e /etc/kubernetes/quorate/formed && -e /etc/kubernetes/quorate/member ]] || exit 0
[[ -e /etc/kubernetes/quorate/applying || $(cat /etc/kubernetes/quorate/applied 2>/dev/null) != "$configuration" ]] || exit 0
preview=$(mktemp -d /run/quorate-preview.XXXXXX) || exit 1
trap 'rm -rf "$preview"' EXIT
render_manifests "$preview" declared "$active_release" kubeadm || exit 1
! is_replaced kube-apiserver "$preview/kube-apiserver.yaml" || echo restart
