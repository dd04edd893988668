# Inputs: baseline hosts_directory is_configured kubelet_logins marker
# Requires: removeRegistries.sh ../steps.sh

# Writes the registries' files from standard input; runtime.sh restarts containerd for the first entry. Needs steps.sh and removeRegistries.sh.
config=/etc/containerd/conf.d/20-registries.toml

# containerd refuses to load its CRI plugin with both `mirrors` and `config_path`.
conflict=$(grep -sHE '^[^#]*(registry\.mirrors|\bconfig_path *=)' /etc/containerd/conf.d/*.toml | grep -v "${hosts_directory}[\"']") || :
if [ -n "$conflict" ]; then
    [ "$is_configured" = false ] || refuse "${conflict%%:*} configures registries, too; move its settings to \`registries\`, and delete it"
else
    put_file 0644 "$config" <<CONF
version = 3

[plugins.'io.containerd.cri.v1.images'.registry]
  config_path = '$hosts_directory'
CONF
fi

kept=()
while read -r file content; do
    kept+=("$file")
    if [ "$file" != kubelet ]; then
        base64 -d <<<"$content" | put_file 0600 "$hosts_directory/$file"
    # kubelet reads only the first of these that exists.
    elif [[ ! -e /.docker/config.json && ! -e /.dockercfg && ! -e /var/lib/kubelet/.dockercfg ]] && { [ ! -e "$kubelet_logins" ] || grep -qF "$marker" "$kubelet_logins"; }; then
        base64 -d <<<"$content" | put_file 0600 "$kubelet_logins"
        # This step has no baseline, but put_file detects edits against a copy that exists.
        [ -e "$baseline/files$kubelet_logins" ] || (umask 077; install -D -m 0600 "$kubelet_logins" "$baseline/files$kubelet_logins")
    else
        warn "kubelet has a config.json of yours, which is kept; add the credentials of \`registries\` to it if a registry rejects pulls with 403"
    fi
done
remove_registries "${kept[*]}"
