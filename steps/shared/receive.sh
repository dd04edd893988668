# Stores the shared scripts on standard input, each after a line with its hash and size. Those of other versions are kept: a step that
# is frozen in the Pulumi state may still run with them.
set -euo pipefail
umask 077
directory=/var/lib/quorate/scripts
mkdir -p $directory
incoming=$(mktemp -d $directory/.incoming.XXXXXX)
trap 'rm -rf "$incoming"' EXIT
new=()
while read -r hash size; do
    IFS= read -r -N "$size" text
    [[ ! -f $directory/$hash || $(<"$directory/$hash") != "$text" ]] || continue
    printf '%s' "$text" >"$incoming/$hash"
    new+=("$incoming/$hash")
done
if [ ${#new[@]} -gt 0 ]; then
    sync -d "${new[@]}"
    mv -f "${new[@]}" $directory/
    sync -d $directory
fi
