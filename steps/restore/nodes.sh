# describe_nodes: for every node, the line `node UID NAME cordon|uncordon SUBNET`, which the first release neither writes nor reads. A
# cordon that a quorate run made does not count. Then a line for each label and taint, and for the taints that quorate has set: KIND NODE
# WHAT, as `kubectl KIND` takes it. And `provider NODE "ID"`, and `subnet NODE "CIDR"` for each address family. Needs `api`.
describe_nodes() {
    api get nodes -o go-template='{{range .items}}{{$node := .metadata.name}}{{$cordon := .spec.unschedulable}}
{{- range $key, $value := .metadata.annotations}}{{if eq $key "quorate.dev/cordoned-by-run"}}{{$cordon = false}}{{end}}{{end -}}
node {{.metadata.uid}} {{$node}} {{if $cordon}}cordon{{else}}uncordon{{end}} {{with .spec.podCIDR}}{{.}}{{end}}{{"\n"}}
{{- range $key, $value := .metadata.labels}}label {{$node}} {{$key}}={{$value}}{{"\n"}}{{end}}
{{- range $key, $value := .metadata.annotations}}{{$one_line := eq (printf "%q" $value) (printf "\"%s\"" $value)}}
{{- if and (eq $key "quorate.dev/taints") $one_line}}annotate {{$node}} {{$key}}={{$value}}{{"\n"}}{{end}}{{end}}
{{- range .spec.podCIDRs}}subnet {{$node}} {{printf "%q" .}}{{"\n"}}{{end}}
{{- with .spec.providerID}}provider {{$node}} {{printf "%q" .}}{{"\n"}}{{end}}
{{- range .spec.taints}}taint {{$node}} {{.key}}={{with .value}}{{.}}{{end}}:{{.effect}}{{"\n"}}{{end}}{{end}}'
}

# settings_of: filters such lines. It drops what kubelets and controllers manage, and the taint and label of a quorate run, which nothing would remove.
settings_of() {
    local conditions='not-ready|unreachable|unschedulable|network-unavailable|(memory|disk|pid)-pressure'
    grep -E '^(label|annotate|taint) ' |
        grep -vE "^taint [^ ]+ (node\.kubernetes\.io/($conditions)|quorate\.dev/reboot-pending|node\.cilium\.io/agent-not-ready|node\.cloudprovider\.kubernetes\.io/uninitialized)=|^label [^ ]+ (beta\.)?kubernetes\.io/(arch|os|hostname)=|/exclude-from-external-load-balancers=quorate$"
}
