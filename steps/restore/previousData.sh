# Inputs: database

# Prints the revision, size and modification time of the database that a restore has set aside; nothing if the member had none.
status=$(timeout 600 etcdutl snapshot status -w json "$database" 2>/dev/null)
[[ ! $status =~ \"revision\":([0-9]+) ]] || echo "${BASH_REMATCH[1]} $(stat -c '%s %Y' "$database")"
