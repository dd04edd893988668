# Inputs: aside data encryption_file endpoint etcd_ca etcd_cert etcd_key has_peers identity_files inventory manifest
# Inputs: manual_restore member_name members on_demand opened own_disk peer_url pki places run staging unit uploads
# Inputs: has_member()
# Requires: ../apiServer/apiFlag.sh ../etcd/findTool.sh ../members/etcdBinary.sh ../members/hasData.sh
# Requires: ../members/memberProblems.sh apiVersion.sh common.sh inspect.sh stores.sh take.sh

# The end of the snapshot program for another installer's host, to which it is sent with each call. It replaces functions of the same names.
# The host's files are copied to the places that they have in a snapshot.
kubernetes=$staging/kubernetes
home=$staging
# shellcheck disable=SC2034 # the other parts read it
registry=$(etcd_prefix)
export ETCDCTL_CACERT=$etcd_ca ETCDCTL_CERT=$etcd_cert ETCDCTL_KEY=$etcd_key
if [ ${#members[@]} -gt 0 ]; then
    ETCDCTL_CACERT=$(api_flag etcd-cafile) ETCDCTL_CERT=$(api_flag etcd-certfile) ETCDCTL_KEY=$(api_flag etcd-keyfile)
fi

# use_etcd_tools: puts etcd's binaries on PATH. Those of a static pod come first, because they have the member's version.
use_etcd_tools() {
    local pid name tools=$staging/bin
    mkdir -p "$tools" && PATH=$tools:$PATH || return
    if pid=$(own_etcd) && [ -x "/proc/$pid/root/usr/local/bin/etcdctl" ]; then
        PATH=/proc/$pid/root/usr/local/bin:$PATH
    elif [ -z "${unit-}" ] && has_member; then
        for name in etcdctl etcdutl etcd; do copy_etcd_from_image "$tools/$name" "$run/image" "$name" 2>/dev/null; done
    fi
    # Some images of etcd 3.5 lack etcdutl; etcdctl has its commands until 3.6.
    if ! type -P etcdutl >/dev/null && [[ $(timeout 10 etcdctl version 2>&1) == *"version: 3."[45].* ]]; then
        ln -sf "$(type -P etcdctl)" "$tools/etcdutl"
    fi
    require "install them in /usr/local/bin from the etcd release that the cluster runs" etcdctl etcdutl
}

# require ADVICE BINARIES...
require() {
    local name missing=()
    for name in "${@:2}"; do type -P "$name" >/dev/null || missing+=("$name"); done
    [ ${#missing[@]} = 0 ] || fail "this host lacks ${missing[*]}; $1"
}

# shellcheck disable=SC2317 # the other parts call it
stage() {
    require "install the packages of the same names on every control plane" age zstd tar openssl || return
    mkdir -p "$staging" || { fail "cannot create $staging; check whether the disk is full: df $own_disk"; return 1; }
    use_etcd_tools
}

# shellcheck disable=SC2317 # the other parts call it
server() { type -P etcd || fail "this host lacks etcd, which --deep needs; install it in /usr/local/bin, or leave --deep out"; }

# source_of FILE: where this host has a file of kubeadm's PKI directory. The path in a flag may exist only in its container.
source_of() {
    local path
    case $1 in
        etcd/ca.crt) path=$ETCDCTL_CACERT ;;
        etcd/ca.key) path=$(key_of "$ETCDCTL_CACERT") ;;
        front-proxy-ca.crt) path=$(api_flag requestheader-client-ca-file) ;;
        front-proxy-ca.key) path=$(key_of "$(api_flag requestheader-client-ca-file)") ;;
        sa.key) path=$(api_flag service-account-signing-key-file) ;;
        sa.pub) path=$(api_flag service-account-key-file) ;;
    esac
    if [ -f "${path-}" ]; then printf '%s\n' "$path"; else printf '%s\n' "$pki/$1"; fi
}

# key_of CERTIFICATE: by the naming of Kubespray and cfssl, or else of kubeadm.
key_of() { if [ -f "${1%.*}-key.pem" ]; then printf '%s\n' "${1%.*}-key.pem"; else printf '%s\n' "${1%.*}.key"; fi; }

# gather: copies what a snapshot holds besides the database. Without its encryption keys, a snapshot would be useless.
gather() {
    local file from
    { mkdir -p "$kubernetes/pki/etcd" "$kubernetes/quorate" && printf '%s\n' "$inventory" >"$home/inventory.json"; } ||
        { fail "cannot write to $staging; check whether the disk is full: df $own_disk"; return 1; }
    for file in "${identity_files[@]}"; do
        from=$(source_of "${file#pki/}")
        [[ $file != pki/* || ! -e $from ]] || cp "$from" "$kubernetes/$file" || { fail "cannot copy $from"; return 1; }
    done
    [ -e "$kubernetes/pki/ca.crt" ] || { fail "$pki has no ca.crt; correct layout.pkiDirectory in the cluster file"; return 1; }
    if [ -z "$encryption_file" ]; then
        [ -z "$(api_flag encryption-provider-config)" ] ||
            fail "its API server has --encryption-provider-config; set layout.encryptionFile in the cluster file to that file's path on the host"
    elif ! { [ -s "$encryption_file" ] && cp "$encryption_file" "$kubernetes/quorate/encryption.yaml"; }; then
        fail "$encryption_file cannot be read, and a snapshot without it has unreadable Secrets; set layout.encryptionFile in the cluster file to the path on the host"
    fi
}

# running KEY PREFIX DECLARED: the cluster file is not updated after an upgrade.
# shellcheck disable=SC2317 # the other parts call it
running() {
    if [ "$1" = kubernetes ]; then
        api_version
    else
        timeout 10 etcdctl --endpoints "$endpoint" --command-timeout 5s endpoint status -w json | sed -n 's/.*"version":"\([0-9.]*\)".*/\1/p'
    fi 2>/dev/null | grep -m 1 . || printf '%s' "$3"
}

# own_turn: `turn`, with a reason when it fails. No timer deletes what an interrupted upload has left.
own_turn() {
    turn 3600 || { fail "timed out after 1h waiting for another snapshot operation"; return 1; }
    [ ! -d "$uploads" ] || find "$uploads" -type f -mmin +1440 -delete
}

# is_real_cluster: a snapshot of a member's empty cluster would push the useful ones out of the retention.
is_real_cluster() {
    if [[ -n $former || -z $has_peers ]] || has_data; then return; fi
    stage || return
    [ "$(timeout 10 etcdctl --endpoints "$endpoint" member list 2>/dev/null | wc -l)" != 1 ] ||
        fail "its etcd member has lost its data, and has started an empty cluster; take the snapshot on another control plane with --host, and see quorate status"
}

# keep_snapshot: takes one, stores it on this host and prints its name. Nothing is pruned.
keep_snapshot() { own_turn && is_real_cluster && gather && take && deliver "${places[0]}" && printf '%s\n' "$name"; }

# inspect_keys: quorate has compared the encryption configurations itself.
# shellcheck disable=SC2317 # the other parts call it
inspect_keys() { :; }

# shellcheck disable=SC2317 # the other parts call it
peer_of() { printf '%s\n' "$peer_url"; }

# is_restorable: fails, while everything still runs, where a later step of the restore would.
is_restorable() {
    require "install it on every control plane" kubectl || return
    has_member || { fail "${unit:-$manifest} is missing; restore it first"; return 1; }
    [ -z "$(data_problem)" ] || { fail "$(data_problem); $manual_restore"; return 1; }
    [[ -z $has_peers || -z $(start_problem) ]] || fail "$(start_problem); remove that flag first"
}

# shellcheck disable=SC2034 # the other parts read these
case $1 in
    create) suffix=$on_demand label=${2:-} former='' && keep_snapshot ;;
    create_former) suffix='' label='' former=$2 && keep_snapshot ;;
    former_revision) own_turn && stage && { timeout 600 etcdutl snapshot status -w json "$data/before-$2/snap/db" 2>/dev/null || true; } ;;
    inspected) own_turn && inspect "${@:2}" && printf 'encryption %s\n' "$(base64 -w0 "$opened/quorate/encryption.yaml" 2>/dev/null)" ;;
    prepare) is_restorable && host=$member_name "$@" ;;
    newer) find_etcd_tool etcdctl && "$@" ;;
    list)
        printf 'store %s\n' "${places[0]}"
        files_in "${places[0]}" | sed 's/^/file /' && manifests_in "${places[0]}" "$2"
        ;;
    judged) "$@" ;;
    prune) own_turn && "$@" ;;
    checksum) content "$2" "$3" | digest ;;
    header) require "install it on every control plane" age && "$@" ;;
    slice | lay | unlay | progress) "$@" ;;
    *) fail "snapshot: unknown command $1" ;;
esac
status=$?
[ ! -s "$aside/failures" ] || { cat "$aside/failures" >&2; exit 1; }
[ "$status" = 0 ] || exit 1
