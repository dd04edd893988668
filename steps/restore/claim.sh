# Writes down on this control plane that a restore is under way, unless another one is, and prints whose claim stands then. One that is to be
# taken over is named in `instead`.
mkdir -p "${file%/*}" && exec 9>"$file.lock" && flock -w 10 9 || exit 1
found=$(cat "$file" 2>/dev/null)
case $found in
    "" | "$claim" | "$instead") printf '%s' "$claim" >"$file.new" && sync -d "$file.new" && mv -f "$file.new" "$file" || exit 1 ;;
esac
cat "$file"
