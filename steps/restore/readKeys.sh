# Inputs: prefixes store()
# Includes: ../apiServer/apiFlag.sh

# Prints one line of JSON for each prefix, with the keys and values that the API server has stored below it.
root=$(api_flag etcd-prefix)
root=$(realpath -ms "/${root:-registry}")
for prefix in "${prefixes[@]}"; do store get "${root%/}/$prefix" --prefix -w json || exit 1; done
