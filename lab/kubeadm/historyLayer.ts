import path from "node:path";
import { downloadDebs } from "../artifacts/debian";
import { ensureCached } from "../cache";
import { ensureBaseImage } from "../image/baseImage";
import { REPOSITORY_FUNCTIONS } from "../image/signedRepository";
import { run } from "../process";
import type { Progress } from "../progress";
import { recipeHash } from "../settings";
import { putFile } from "./hostShell";

/** On the hosts: a repository with Debian's packages and {@link NETWORK_PACKAGE}. */
export const SITE_REPOSITORY = "/srv/site";
/** On the hosts: a repository with {@link VENDOR_PACKAGE}, and its key before and after the vendor has extended it. */
export const VENDOR_REPOSITORY = "/srv/vendor";
/** Like systemd's own, its update from version 1 to 2 restarts systemd-networkd, and asks for a reboot. */
export const NETWORK_PACKAGE = "network-tools";
/** An empty package in the versions 1 and 2. */
export const VENDOR_PACKAGE = "vendor-agent";

const DEBIAN_PACKAGES = ["containerd", "ufw", "firewalld"];

const POSTINST = `#!/bin/sh
[ "$1" = configure ] && [ -n "$2" ] || exit 0
systemctl restart systemd-networkd
touch /run/reboot-required`;

/** Debian's packages are repacked without compression, because all hosts install at the same time. */
const SITE = `cd "$layer${SITE_REPOSITORY}"
for download in *.deb; do
    dpkg-deb --raw-extract "$download" unpacked
    dpkg-deb -Znone --build unpacked "\${download%%_*}.deb" >/dev/null
    rm -r unpacked "$download"
done
${putFile("package/DEBIAN/postinst", POSTINST, "0755")}
for version in 1 2; do build_deb package ${NETWORK_PACKAGE} $version; done
rm -r package
new_key Release.key
index_debs`;

const VENDOR = `mkdir -p "$layer${VENDOR_REPOSITORY}"
cd "$layer${VENDOR_REPOSITORY}"
for version in 1 2; do build_deb package ${VENDOR_PACKAGE} $version; done
rm -r package
gpg() { command gpg \${at:+--faked-system-time "$at"} "$@"; }
at=20230101T000000 new_key expired.key
key=$(gpg --with-colons --list-keys 2>/dev/null | awk -F: '$1 == "fpr" { print $10; exit }')
at=20230102T000000 gpg --quiet --batch --quick-set-expire "$key" 2025-01-01
gpg --armor --export >expired.key
gpg --quiet --batch --quick-set-expire "$key" never
gpg --armor --export >Release.key
index_debs`;

/** A layer of the hosts' image with both repositories. No host uses them until it has their sources. */
export async function ensureHistoryLayer(progress: Progress): Promise<string> {
    const base = await ensureBaseImage(progress);
    const scripts = [SITE, VENDOR].map((script) => `${REPOSITORY_FUNCTIONS}\n${script}`);
    return ensureCached(`history-layer-${recipeHash(path.basename(base), DEBIAN_PACKAGES, scripts)}`, (layer) =>
        progress.during(`${DEBIAN_PACKAGES.join(", ")} from Debian`, async (detail) => {
            await downloadDebs(base, DEBIAN_PACKAGES, path.join(layer, SITE_REPOSITORY), detail);
            for (const script of scripts) await run("bash", ["-c", script], { env: { layer } });
        }),
    );
}
