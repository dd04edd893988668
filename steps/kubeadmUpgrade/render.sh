# Inputs: work
# Includes: kubeadm.sh

# Prints the manifests that kubeadm renders from the configuration on standard input, and changes nothing. Needs kubeadm.sh.
read_configuration
export KUBEADM_INIT_DRYRUN_DIR=$work
run_kubeadm init phase control-plane all --dry-run --config "$work/config" >/dev/null
run_kubeadm init phase etcd local --dry-run --config "$work/config" >/dev/null
for file in "$work"/*.yaml; do echo "file ${file##*/} $(base64 -w0 "$file")"; done
