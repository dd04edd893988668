# manifest_copies: prints each file in /etc/kubernetes/manifests that defines one of quorate's static pods and is not its manifest, one
# path a line, with ? for a control character. kubelet reads every file there that is not hidden, as YAML or JSON, so a backup such as
# kube-apiserver.yaml.bak can win over the manifest (kubeadm#2823). Always succeeds.
manifest_copies() {
    local file pod
    for file in /etc/kubernetes/manifests/*; do
        # kubelet skips directories, and cannot parse an archive or another binary file.
        if [ ! -f "$file" ] || ! grep -qsI . "$file"; then continue; fi
        pod=$(awk '
            function field(entry) {
                if (sub(/^name:/, "", entry)) name = entry
                else if (sub(/^namespace:/, "", entry)) space = entry
            }
            { sub(/(^|[ \t])#.*/, ""); indent = match($0, /[^ ]/); gsub(/\\./, ""); gsub(/[ \t\r"\047]/, ""); text = text $0 }
            $0 == "" { next }
            # Block style: the keys directly below the top-level metadata.
            indent == 1 { inside = $0 == "metadata:"; depth = 0; next }
            inside && !depth { depth = indent }
            inside && indent == depth { field($0) }
            # JSON and flow style: the same, once nested objects are removed.
            END {
                if (name == "" && match(text, /metadata:[{]/)) {
                    text = substr(text, RSTART + RLENGTH)
                    while (text ~ /^[^}]*[{]/ && sub(/[{][^{}]*[}]/, "", text)) continue
                    sub(/[}].*/, "", text)
                    for (count = split(text, entries, ","); count > 0; count--) field(entries[count])
                }
                if (space == "kube-system") print name
            }' <"$file") || continue
        case $pod in
            etcd | kube-apiserver | kube-controller-manager | kube-scheduler)
                [ "${file##*/}" = "$pod.yaml" ] || printf '%s\n' "${file//[[:cntrl:]]/?}"
                ;;
        esac
    done
    return 0
}
