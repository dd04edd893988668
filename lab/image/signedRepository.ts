/**
 * Bash functions that publish packages as pkgs.k8s.io does.
 *
 * - `new_key FILE` writes a public key. Its private half is deleted when the shell exits.
 * - `build_deb DIRECTORY NAME VERSION [DEPENDS]` packs a directory into the current one.
 * - `index_debs` makes the current directory a signed, flat apt repository.
 */
export const REPOSITORY_FUNCTIONS = String.raw`set -euo pipefail
umask 022
new_key() {
    export GNUPGHOME=$(mktemp -d)
    trap 'gpgconf --kill gpg-agent; rm -rf "$GNUPGHOME"' EXIT
    gpg --quiet --batch --passphrase '' --quick-generate-key packages@lab.test rsa2048 sign never
    gpg --armor --export >"$1"
}
build_deb() {
    mkdir -p "$1/DEBIAN"
    printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: lab\nDescription: test\n' "$2" "$3" >"$1/DEBIAN/control"
    [ $# = 3 ] || echo "Depends: $4" >>"$1/DEBIAN/control"
    dpkg-deb -Znone --build "$1" "$2_$3.deb" >/dev/null
}
index_debs() {
    for file in *.deb; do
        dpkg-deb --field "$file"
        printf 'Filename: %s\nSize: %s\nSHA256: %s\n\n' "$file" "$(stat -c %s "$file")" "$(sha256sum "$file" | cut -d' ' -f1)"
    done >Packages
    printf 'Date: %s\nSHA256:\n %s %s Packages\n' "$(date -Ru)" "$(sha256sum Packages | cut -d' ' -f1)" "$(stat -c %s Packages)" >Release
    gpg --quiet --batch --digest-algo SHA256 --clearsign --output InRelease Release
}`;
