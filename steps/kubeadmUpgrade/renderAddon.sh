# Inputs: addon work
# Includes: kubeadm.sh ../release/inSystem.sh

# Prints the workload with which kubeadm would replace $addon, with the API server's defaults. Needs kubeadm.sh and inSystem.sh.
read_configuration
run_kubeadm init phase addon "$addon" --print-manifest --config "$work/config" |
    awk -v RS='---\n' '/(^|\n)kind: (Deployment|DaemonSet)\n/' | in_system replace --dry-run=server --validate=false -o json -f -
