# Inputs: addon_label
# Requires: ../release/inSystem.sh ../steps.sh

# Deletes a disabled add-on, except for the objects that now serve something else. A label does not tell: it survives when another
# program takes an object over. Needs steps.sh and inSystem.sh.
addon_kinds=apiservices,deployments,daemonsets,statefulsets,poddisruptionbudgets,services,rolebindings,clusterrolebindings,clusterroles,serviceaccounts
deletion_plan=/run/quorate-addon-deletion

# list_objects OPTION...: one line for each, in the columns that plan_deletion reads.
# shellcheck disable=SC2317 # called by wait_for
list_objects() {
    local managers='{.metadata.labels.app\.kubernetes\.io/managed-by} {.metadata.ownerReferences[*].kind}'
    managers+=' {.metadata.managedFields[?(@.operation=="Apply")].manager}'
    managers+=' {.metadata.managedFields[?(@.fieldsV1.f:metadata.f:annotations.f:kubectl\.kubernetes\.io/last-applied-configuration)].manager}'
    local columns="{.kind}|{.metadata.namespace}|{.metadata.name}|{.metadata.labels.${addon_label//./\\.}}|$managers"
    columns+='|{.spec.service.namespace}/{.spec.service.name}|{.spec.selector}|{.spec.template.metadata.labels.k8s-app}'
    columns+='|{.spec.template.spec.serviceAccountName}|{.roleRef.kind}|{.roleRef.name}|{.subjects}'
    in_system get "$addon_kinds" "$@" -o "jsonpath={range .items[*]}$columns{\"\\n\"}{end}"
}

# plan_deletion ADDON KIND/NAME...: writes a line for each of these objects that has the label: its name and, if it is kept, why.
# shellcheck disable=SC2317 # called by wait_for
plan_deletion() {
    local found
    found=$(list_objects -l "$addon_label=$1") || return
    [ -z "$found" ] || found=$(list_objects --all-namespaces) || return
    awk -F'|' -v addon="$1" -v names="${*:2}" '
        function named(kind, space, name) { return kind "/" (space == "" || space == "kube-system" ? "" : space "/") name }
        function serves(object, user) { if (object in own) { objects[++uses] = object; users[uses] = user } }
        BEGIN {
            for (i = split(names, list, " "); i > 0; i--) own[list[i]]
            pods = "pods with the label k8s-app=" addon
            own[pods]
            selector = "{\"k8s-app\":\"" addon "\"}"
            subjects = "[{\"kind\":\"ServiceAccount\",\"name\":\"" addon "\",\"namespace\":\"kube-system\"}]"
        }
        { id = named($1, $2, $3) }
        id in own {
            if ($4 == addon) labelled[++count] = id; else kept[id]
            for (i = split($5, list, " "); i > 0; i--) if (list[i] != "quorate") kept[id] = list[i] " manages it"
        }
        $1 == "APIService" {
            split($6, list, "/")
            service = named("Service", list[1], list[2])
            serves(id, service)
            serves(service, id)
            if ($3 ~ /^[^.]*\.metrics\.k8s\.io$/) serves("ClusterRole/system:aggregated-metrics-reader", id)
        }
        $1 == "Service" || $1 == "PodDisruptionBudget" {
            serves(id, $7 == selector || $7 == "{\"matchLabels\":" selector "}" ? pods : "other pods")
        }
        $2 == "kube-system" && $8 == addon { serves(pods, id) }
        $9 != "" { serves(named("ServiceAccount", $2, $9), id) }
        $10 != "" {
            serves($10 "/" $11, id)
            serves(id, $12 == subjects ? "ServiceAccount/" addon : "other subjects")
        }
        END {
            do {
                grown = 0
                for (i = 1; i <= uses; i++) {
                    if (objects[i] in kept || (users[i] in own && !(users[i] in kept))) continue
                    kept[objects[i]] = "it serves " users[i]
                    grown = 1
                }
            } while (grown)
            for (i = 1; i <= count; i++) print labelled[i], kept[labelled[i]]
        }' <<<"$found" | sort >$deletion_plan
}

# delete_addon ADDON KIND/NAME...: the APIService sorts first, and has to: without a backend, it would break API discovery.
delete_addon() {
    local object why unused=()
    wait_for 120 "the API to list the objects of $1" plan_deletion "$@"
    while read -r object why; do
        if [ -z "$why" ]; then
            unused+=("$object")
        else
            warn "$1 is disabled, but $object is kept: ${why//[[:cntrl:]]/?}. If it is not needed, run kubectl -n kube-system delete $object"
        fi
    done <$deletion_plan
    rm $deletion_plan
    [ ${#unused[@]} = 0 ] || wait_for 120 "$1 to be deleted" in_system delete --wait=false --ignore-not-found "${unused[@]}"
}
