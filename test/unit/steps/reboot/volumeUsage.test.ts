import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { TEMPORARY_DIRECTORIES } from "../../../../policies/graph/localState";
import { volumeUsageScript } from "../../../../steps/reboot/rebootScripts";

describe("the files in a pod's volume", () => {
    let root;
    beforeEach(() => (root = mkdtempSync(join(tmpdir(), "quorate-volumes-"))));
    afterEach(() => rmSync(root, { recursive: true }));

    function write(path, text = "") {
        mkdirSync(dirname(join(root, path)), { recursive: true });
        writeFileSync(join(root, path), text);
    }
    /** Returns once the file system's clock has advanced. */
    function tick() {
        const now = () => (write("clock", "x"), statSync(join(root, "clock"), { bigint: true }).ctimeNs);
        for (const before = now(); now() < before + 1_000_000n;);
    }
    /** For each volume that has a line, `INDEX FILES BYTES`. */
    const usage = (...places) =>
        execFileSync("bash", { input: volumeUsageScript(places, TEMPORARY_DIRECTORIES), encoding: "utf8" })
            .split("\n")
            .flatMap((line) => (line ? line.replace(/ \d+ \d$/, line.endsWith("1") ? "" : " partial") : []));

    it("are counted with their size, also hidden and empty ones, and a missing volume is not empty", () => {
        mkdirSync(join(root, "it's $(empty)/below"), { recursive: true });
        write("used/.hidden/marker");
        write("used/line\nend", "12345");
        const places = ["missing", "used", "it's $(empty)", "used/line\nend"].map((name) => ({
            directory: join(root, name),
        }));
        assert.deepEqual(usage(...places, { container: "no-such-container" }), ["1 2 5", "2 0 0", "3 1 5"]);
    });

    it("are marked as partial once there are too many to count", () => {
        execFileSync("bash", ["-c", "seq 20001 | xargs touch"], { cwd: root });
        assert.deepEqual(usage({ directory: root }), ["0 20000 0 partial"]);
    });

    it("leave out what was written before the first running container was created, and nothing after that", () => {
        const place = {
            directory: join(root, "volume"),
            writers: ["app", "late"].map((name) => join(root, "containers", name)),
        };
        write("volume/seed", "from init");
        write("containers/init/1");
        tick();
        assert.deepEqual(usage(place), ["0 0 0"], "while only init containers have run");
        write("containers/app/1");
        assert.deepEqual(usage(place), ["0 0 0"]);
        write("volume/upload", "123");
        utimesSync(join(root, "volume/upload"), 0, 0);
        tick();
        write("containers/app/restarted");
        write("containers/late/1");
        assert.deepEqual(usage(place), ["0 1 3"]);
        assert.deepEqual(usage({ ...place, writers: [join(root, "elsewhere/app")] }), ["0 2 12"]);
    });
});
