# Writes the registries' files from standard input. Needs steps.sh and removeRegistries.sh.
config=/etc/containerd/conf.d/20-registries.toml

# containerd refuses to load its CRI plugin with both `mirrors` and `config_path`.
conflict=$(grep -sHE '^[^#]*(registry\.mirrors|config_path *=)' /etc/containerd/conf.d/*.toml | grep -v "${hosts_directory}[\"']") || :
if [ -n "$conflict" ]; then
    [ "$may_restart" = false ] || refuse "${conflict%%:*} configures registries, too; move its settings to \`registries\`, and delete it"
else
    put_file 0644 "$config" <<CONF
version = 3

[plugins.'io.containerd.cri.v1.images'.registry]
  config_path = '$hosts_directory'
CONF
fi

kept=()
while read -r file content; do
    base64 -d <<<"$content" | put_file 0600 "$hosts_directory/$file"
    kept+=("$file")
done
remove_registries "${kept[*]}"

# Only the directory's path needs a restart, once. containerd creates its socket when it starts, and leaves containers running.
if [ "$may_restart" = true ] && [ "$config" -nt /run/containerd/containerd.sock ] && limited 60 systemctl is-active --quiet containerd.service; then
    changed "containerd.service restart"
    limited 180 systemctl restart containerd.service
fi
