# Inputs: prefixes store()
# Includes: ../apiServer/apiFlag.sh

# Prints one line of JSON for each prefix, with the keys and values that the API server has stored below it.
for prefix in "${prefixes[@]}"; do store get "$(etcd_prefix)/$prefix" --prefix -w json || exit 1; done
