# Inputs: version work
# Includes: kubeadm.sh

# Writes kubeadm's RBAC rules and configuration. The version comes last, because it tells a later run that this is done. Needs kubeadm.sh.
read_configuration <<END
apiVersion: kubeadm.k8s.io/v1beta4
kind: UpgradeConfiguration
apply: { kubernetesVersion: $version }
END
run_kubeadm upgrade apply phase bootstrap-token --config "$work/config"
run_kubeadm upgrade apply phase upload-config kubelet --config "$work/config"
run_kubeadm upgrade apply phase upload-config kubeadm --config "$work/config"
