# Inputs: patterns rotation
# Includes: common.sh

# Prints the files of the rotation that match $patterns, as an archive in base64: a secret. Needs common.sh.
set -euo pipefail
require_rotation
cd "$rotation"
for pattern in about old.crt old.kid "${patterns[@]}"; do compgen -G "$pattern" || :; done | timeout 60 tar -czf - --files-from - | base64 -w0
