# Puts the signed certificate beside its key.
cd "$pki" || exit 1
printf '%s\n' "$certificate" >"$prepared.part" && sync -d "$prepared.part" && mv "$prepared.part" "$prepared.crt"
