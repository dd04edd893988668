# Prints the backends of HAProxy that have no server which is up. Needs admin.sh.
echo "show stat -1 2 -1" | admin | awk -F, '$2 == "BACKEND" && $18 == "DOWN" { print $1 }'
