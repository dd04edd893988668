# Inputs: member_config()

# Reads how a member is configured, also while it is stopped. Needs the functions of its process.

# member_setting NAME: the last value of --NAME or of its ETCD_ variable.
member_setting() {
    local variable=${1^^}
    member_config | grep -v '^[[:space:]]*#' | grep -oE -e "(--$1[= ]|\bETCD_${variable//-/_}=)[\"']?[^\"' ;]+" | tail -n 1 | sed -E "s/^[^= ]*[= ][\"']?//"
}
