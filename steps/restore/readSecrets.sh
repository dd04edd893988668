# Requires: ../members/layoutClients.sh

# Prints `undecryptable` and the error if the API server cannot read a Secret: whether a KMS still has a key shows only now. Needs `api`.
api get secrets --all-namespaces 2>&1 >/dev/null | grep -iE 'transform|decrypt|no matching prefix' | sed -n '1s/^/undecryptable /p'
