# Inputs: rotation
# Includes: common.sh

# Deletes the files of the rotation, with the old keys. What is half deleted must not be taken for a rotation. Needs common.sh.
set -euo pipefail
if [ -e "$rotation" ]; then
    require_rotation
    rm -rf "$rotation.new"
    mv -T "$rotation" "$rotation.new"
fi
rm -rf "$rotation.new"
