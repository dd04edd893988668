#!/bin/bash
# Adds a local repository to the host's package sources. Its security suite has version 2 of `patched` and `kept`, which are installed in
# version 1, and a newer build of each package that quorate holds. The operator holds `kept`. Installing `patched` asks for a reboot.
set -euo pipefail
repository=/srv/updates
index=main/binary-$(dpkg --print-architecture)/Packages
mkdir -p "$repository/dists/test-security/${index%/*}"
cd "$repository"

# publish DIRECTORY
publish() {
    dpkg-deb -Znone --build "$1" "$1.deb" >/dev/null
    printf '%s\nFilename: %s\nSize: %s\nSHA256: %s\n\n' "$(dpkg-deb --field "$1.deb")" "$1.deb" "$(stat -c %s "$1.deb")" \
        "$(sha256sum "$1.deb" | cut -d' ' -f1)" >>"dists/test-security/$index"
}

for name in $(apt-mark showhold); do
    mkdir -p "$name/DEBIAN"
    dpkg --listfiles "$name" | grep '^/[a-z]' | tar -c --no-recursion --ignore-failed-read -T - 2>/dev/null | tar -x -C "$name"
    dpkg --status "$name" | sed -e '/^Status:/d' -e '/^Conffiles:/d' -e '/^ \//d' -e 's/^Version: .*/&+test1/' >"$name/DEBIAN/control"
    for part in conffiles preinst postinst prerm postrm; do
        [ ! -e "/var/lib/dpkg/info/$name.$part" ] || cp "/var/lib/dpkg/info/$name.$part" "$name/DEBIAN/$part"
    done
    publish "$name"
done

for name in patched kept; do
    mkdir -p "$name/DEBIAN"
    printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: quorate\nDescription: test\n' "$name" >"$name/DEBIAN/control"
    dpkg-deb --build "$name" first.deb >/dev/null
    dpkg --install first.deb >/dev/null
    sed -i 's/^Version: 1/Version: 2/' "$name/DEBIAN/control"
    printf '#!/bin/sh\ntouch /run/reboot-required\n' | install -m 0755 /dev/stdin "$name/DEBIAN/postinst"
    publish "$name"
done
apt-mark hold kept >/dev/null

cd dists/test-security
printf 'Suite: test-security\nComponents: main\nDate: %s\nSHA256:\n %s %s %s\n' "$(date -Ru)" \
    "$(sha256sum "$index" | cut -d' ' -f1)" "$(stat -c %s "$index")" "$index" >Release
echo "deb [trusted=yes] file:$repository test-security main" >/etc/apt/sources.list.d/updates.list
