# key_fingerprints FILE: prints `key HASH` for each key of an EncryptionConfiguration. The hash covers provider, name and secret, and does
# not depend on comments, quotes, order, line endings, or block or flow style.
# shellcheck disable=SC2317 # main.sh dispatches by name
key_fingerprints() {
    local key
    [ -e "$1" ] || return 0
    LC_ALL=C awk '
        function flush() {
            if (("name" in key) || ("secret" in key)) print provider, key["name"], key["secret"]
            split("", key)
        }
        {
            sub(/(^|[ \t])#.*/, "")
            gsub(/["\047\r]/, "")
            gsub(/[][{},]/, " ")
            gsub(/[ \t]*:/, ": ")
            for (i = 1; i <= NF; i++) {
                if ($i ~ /^(aescbc|aesgcm|secretbox|kms|identity):$/) {
                    flush()
                    provider = $i
                    field = ""
                } else if ($i ~ /^(name|secret):$/) {
                    field = substr($i, 1, length($i) - 1)
                    if (field in key) flush()
                    key[field] = ""
                } else if ($i ~ /^(apiVersion|kind|resources|providers|keys|endpoint|cachesize|timeout):$/) field = ""
                else if (field != "" && $i !~ /^(-|---|\.\.\.|[|>][-+0-9]*)$/) key[field] = key[field] $i
            }
        }
        END { flush() }' "$1" | while IFS= read -r key; do
        printf 'key %s\n' "$(printf %s "$key" | sha256sum | cut -d' ' -f1)"
    done
}
