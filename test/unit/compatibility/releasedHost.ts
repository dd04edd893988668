import type { BashHost } from "../steps/bashHost";
import { withoutSync } from "../steps/release/releaseHost";
import { releasedJson } from "./released";

/** Writes the files of the fixture `hosts/NAME.json.br` to a host. */
export function loadHostFiles(host: BashHost, name: string): void {
    for (const [file, { mode, content = "", base64 }] of Object.entries(releasedJson(`hosts/${name}.json.br`))) {
        // The checksums of a staged release name its copies by relative paths.
        const text = file.endsWith("/SHA256SUMS")
            ? content.replace(/\/.*/g, (path) => host.moved(path))
            : host.moved(content);
        const data = base64 === undefined ? text : Buffer.from(base64, "base64");
        // A copy is stored under the path of its original, which is longer on the test machine.
        const moved = file.replace(/(?<=\/(files|next|originals))\/.*/, (original) => host.moved(original));
        // Scripts also name some copies in the baseline literally.
        for (const target of file.includes("/baseline/") ? [file, moved] : [moved])
            host.write(target, data, parseInt(mode, 8));
    }
    withoutSync(host);
}
