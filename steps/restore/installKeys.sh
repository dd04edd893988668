# Inputs: staged_keys
# Includes: ../ownServers.sh ../manifests/write.sh otherKeys.sh

# External etcd: gives a stopped API server the keys that were staged for another cluster's data, and keeps it from starting until
# adoptOwn.sh has finished. The staged file stays, for a rollback that is interrupted and then resumed. Idempotent.
[ -e "$staged_keys" ] || { echo "$staged_keys is missing; roll back with quorate abort, and restore again" >&2; exit 1; }
install_keys "$staged_keys"
