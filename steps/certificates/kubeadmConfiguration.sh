# Inputs: address ca_directory cluster_settings configuration
# Includes: kubeadmOwns.sh

# Writes $configuration with all that a renewal reads: kubeadm copies subjects and SANs from the current certificates. Left to itself, it
# would query an API server that may be stopped, and then use its defaults. Needs kubeadmOwns.sh.
api_version=$(timeout 60 kubeadm config print init-defaults | sed -n 's/^apiVersion: //p' | tail -n 1)
version=$(timeout 60 kubeadm version -o short) || exit 1
{
    printf 'apiVersion: %s\nkind: InitConfiguration\nlocalAPIEndpoint: {advertiseAddress: "%s"}\n' "$api_version" "$address"
    printf 'nodeRegistration: {name: unused, criSocket: "unix:///unused"}\n---\n'
    printf 'apiVersion: %s\nkind: ClusterConfiguration\nkubernetesVersion: %s\ncertificatesDir: %s\n' "$api_version" "$version" "$ca_directory"
    printf '%s\n' "$cluster_settings"
    # This makes kubeadm skip the certificates of etcd.
    has_etcd_ca || echo 'etcd: {external: {endpoints: ["https://unused:2379"]}}'
} >"$configuration" || exit 1
