# Patterns for kubeadm-flags.env: a comment line, and what follows the name of a flag that has a value.
comment='^\s*[#;]' value="(=| +)[^-[:space:]\"'\\][^[:space:]\"'\\]*"

# remove_flag FILE --NAME
remove_flag() { sed -i -E "/$comment/!s/$2$value *//g" "$1"; }
