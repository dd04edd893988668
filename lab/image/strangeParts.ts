import { rm } from "node:fs/promises";
import path from "node:path";
import { run, runInRoot } from "../process";
import type { Progress } from "../progress";
import { ensureDebianFiles } from "../artifacts/debian";

/** A locale that writes 0,5 for a half. */
export const COMMA_LOCALE = "de_DE.UTF-8";

/**
 * Extras for testing unusual hosts: fish as login shell, and a locale with a decimal comma. Only these files are
 * extracted, because the full packages would bring Python and every locale.
 */
export const strangeParts = {
    packages: ["fish", "locales"],
    files: [
        ...["usr/bin/fish", "usr/share/fish/config.fish", "usr/share/fish/functions", "usr/lib/*/libpcre2-32.so.0"],
        ...["usr/share/i18n/locales", "usr/share/i18n/charmaps/UTF-8.gz"],
    ],
    locale: COMMA_LOCALE,
} as const;

/** Adds them to a host's file system. */
export async function addStrangeParts(root: string, progress: Progress): Promise<void> {
    const { packages, files, locale } = strangeParts;
    const unpacked = await ensureDebianFiles("strange-parts", packages, progress);
    const copy = `cp --recursive --dereference --parents ${files.join(" ")} "$1"`;
    await run("sh", ["-c", copy, "sh", root], { cwd: unpacked });
    await runInRoot(root, ["sh", "-c", "echo /usr/bin/fish >>/etc/shells"]);
    const [source = "", charmap = ""] = locale.split(".");
    await runInRoot(root, ["localedef", "--no-archive", "-i", source, "-f", charmap, locale]);
    await rm(path.join(root, "usr/share/i18n"), { recursive: true });
}
