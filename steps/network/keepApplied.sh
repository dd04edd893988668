# Inputs: enabled manifest

# Keeps each manifest as it was last applied, until the new one is (applyObjects.sh). Empty: this host has not applied it yet.
mkdir -p "${manifest%/*}"
for item in "" "${enabled[@]}"; do
    file=${manifest%.yaml}${item:+-${item%% *}}.yaml
    [ ! -e "$file.applied" ] || continue
    (umask 077; cat "$file" >"$file.applied.new" 2>/dev/null) || [ ! -e "$file" ]
    sync -d "$file.applied.new"
    mv -f "$file.applied"{.new,}
done
