# Takes a restore's claim away, and no other.
[ "$(cat "$file" 2>/dev/null)" != "$claim" ] || rm -f "$file" "$nodes_file" "$own_file" "$database" "$database.part" "$staged_keys" "$drained"
