# Inputs: active_release rendered
# Requires: ../manifests/render.sh ../manifests/write.sh

# The settings of this pulumi up. Needs write.sh and render.sh.

render_declared() { render_manifests "$rendered" declared "$active_release" kubeadm; }

# install_declared: without a wait, for components that do not run yet, or that return to settings with which they ran.
install_declared() {
    render_declared
    install_manifests "$rendered"
    accept_settings "$rendered"
    rm -rf "$rendered"
}
