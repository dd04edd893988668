# Requires: ../steps.sh

# Applies a manifest server-side, and treats objects that were edited by hand as put_file treats files. Needs steps.sh.
scratch=/run/quorate-objects
owned=(--request-timeout=30s --server-side --force-conflicts --field-manager=quorate)

# select_objects MANIFEST only|except KIND/NAME...: prints those documents of a manifest that quorate has rendered.
select_objects() {
    awk -v only="$([ "$2" = only ] && echo 1 || echo 0)" -v names=" ${*:3} " '
        function emit() {
            if (text != "" && (index(names, " " kind "/" name " ") > 0) == only) printf "%s%s", count++ ? "---\n" : "", text
            text = ""
        }
        $0 == "---" { emit(); next }
        { text = text $0 "\n" }
        /^[a-z]/ { section = $1 }
        /^kind: / { kind = $2 }
        /^  name: / && section == "metadata:" { name = $2 }
        END { emit() }' "$1"
}

# find_edited MANIFEST: lists the objects that exist and differ from it. kubectl names its files GROUP.VERSION.KIND.NAMESPACE.NAME.
find_edited() {
    timeout 60 kubectl diff "${owned[@]}" -f "$1" >$scratch/diff || { [ $? = 1 ] && [ -s $scratch/diff ]; } || return 1
    sed -nE -e 's|^diff -u -N .*[/.]v[[:alnum:]]+\.([A-Z][[:alnum:]]*)\.[^.]*\.([^ ]+)$|\1/\2|' -e T \
        -e 'h; n; n; n; /^@@ -0,0 /!{x;p}' $scratch/diff >$scratch/edited
}

# read_object MANIFEST KIND/NAME
read_object() {
    select_objects "$1" only "$2" >$scratch/object.yaml
    kubectl get --request-timeout=30s -o yaml -f $scratch/object.yaml >$scratch/live.yaml
}

# name_keys KIND/NAME: of the configuration, for an edit that was replaced.
name_keys() {
    local keys
    case $1 in
        ConfigMap/coredns) keys="dns.forwardZones for a stub domain, and dns.hosts for static records" ;;
        Deployment/coredns) keys="dns.replicas for the number of replicas" ;;
        *) return 0 ;;
    esac
    warn "to keep an edit of $1, set $keys"
}

# apply_objects MANIFEST [CHECK]: MANIFEST.applied is what was applied before. Without that, an object that differs is saved and replaced.
# CHECK is called first, with a manifest of the objects that are not kept.
apply_objects() {
    local applied=$1.applied object edited=() kept=()
    [ -s "$applied" ] || applied=$1
    rm -rf $scratch
    mkdir -m 0700 $scratch
    wait_for 120 "the add-ons to be compared with the cluster" find_edited "$applied"
    mapfile -t edited <$scratch/edited
    for object in "${edited[@]}"; do
        if keeps_edits && [[ $applied != "$1" && $(select_objects "$applied" only "$object") == "$(select_objects "$1" only "$object")" ]]; then
            kept+=("$object")
            keep_edit "$object"
        else
            wait_for 120 "$object to be read" read_object "$applied" "$object"
            save_edit "$object" $scratch/live.yaml "/$object.yaml"
            name_keys "$object"
        fi
    done
    select_objects "$1" except "${kept[@]}" >"$scratch/${1##*/}"
    "${2:-:}" "$scratch/${1##*/}"
    # After an interruption from here on, an object that differs may be this step's own work.
    cmp -s "$1" "$1.applied" || : >"$1.applied"
    # Nodes join meanwhile: a load balancer may take this API server for dead for a moment, and close the connection.
    [ ! -s "$scratch/${1##*/}" ] || wait_for 120 "the add-ons to be applied" kubectl apply "${owned[@]}" -f "$scratch/${1##*/}"
    declares objects "$1"
    rm -rf $scratch "$1.applied"
}
