# Inputs: rotation
# Includes: common.sh ../hostLock.sh

# Stores what pack.sh has printed, from standard input. Nothing uses it yet. Needs common.sh.
set -euo pipefail
[ ! -e "$rotation" ] || { require_rotation; exit; }
umask 077
rm -rf "$rotation.new"
mkdir -p "$rotation.new"
base64 -d | timeout 60 tar -xzf - -C "$rotation.new"
accept_set
