# Inputs: prefixes store()
# Includes: ../apiServer/apiFlag.sh

# Prints one line of JSON for each prefix, with the keys and values that the API server has stored below it.
registry=$(etcd_prefix)
for prefix in "${prefixes[@]}"; do store get "$registry/$prefix" --prefix -w json || exit 1; done
