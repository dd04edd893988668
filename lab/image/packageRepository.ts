/** Every package that quorate may install on a host. A new host has none of them except tar, which dpkg needs. */
export const quoratePackages: readonly string[] = [
    ...["socat", "conntrack", "ethtool", "iptables", "nftables", "curl", "tar", "openssl", "ca-certificates", "runc"],
    ...["haproxy", "keepalived", "pound", "zstd", "age", "rclone"],
];

/** The directory of a host's local apt repository. */
export const repositoryOnHost = "/srv/packages";

/**
 * Run in an image, makes the packages in {@link repositoryOnHost} its only apt source. All hosts install at the same time
 * on the same CPUs, so the packages are repacked without compression, and dpkg skips documentation and fsync.
 */
export const repositoryScript = `set -e
cd ${repositoryOnHost}
for download in *.deb; do
    package=$(dpkg-deb --field "$download" Package).deb
    dpkg-deb --raw-extract "$download" unpacked
    dpkg-deb -Znone --build unpacked "$package" >/dev/null
    rm -r unpacked "$download"
    dpkg-deb --field "$package"
    printf 'Filename: ./%s\\nSize: %s\\nSHA256: %s\\n\\n' "$package" "$(stat -c %s "$package")" "$(sha256sum "$package" | cut -d' ' -f1)"
done >Packages
printf 'Date: %s\\nSHA256:\\n %s %s Packages\\n' "$(date -Ru)" "$(sha256sum Packages | cut -d' ' -f1)" "$(stat -c %s Packages)" >Release
rm /etc/apt/sources.list
echo 'deb [trusted=yes] file:${repositoryOnHost} ./' >/etc/apt/sources.list.d/lab.list
printf 'force-unsafe-io\\npath-exclude=/usr/share/doc/*\\npath-exclude=/usr/share/locale/*\\npath-exclude=/usr/share/man/*\\npath-include=/usr/share/man/man[1-9]\\n' >/etc/dpkg/dpkg.cfg.d/lab`;
