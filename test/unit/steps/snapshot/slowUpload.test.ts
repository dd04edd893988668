import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { bashHost } from "../bashHost";
import { SERIES, snapshotFunctions } from "./program";

const stores = [
    { kind: "s3" as const, name: "far", endpoint: "https://s3.example.org", bucket: "etcd", accessKeyId: "id" },
];
const TEN = Date.parse("2026-11-28T10:00:00Z") / 1000;

describe("a scheduled snapshot whose upload is slow", () => {
    const host = bashHost();
    const storedFiles = () => readdirSync(host().at("/var/bucket"));
    /** Shell code that acts as a control plane, some minutes after 10:00. */
    const controlPlaneAt = (minutes: number, commands: string, place = 0) =>
        snapshotFunctions(`unset EPOCHSECONDS; EPOCHSECONDS=${TEN + minutes * 60}\n${commands}`, { stores }, place);
    /** Shell code that prints whether cp2 would take a snapshot at that time. */
    function secondIsDue(minutes: number): string {
        const script = controlPlaneAt(minutes, "is_due far && echo due || echo waits", 1);
        host().run(`cat >/var/cp2-${minutes} <<'END_OF_SCRIPT'\n${script}\nEND_OF_SCRIPT`);
        return `bash --norc /var/cp2-${minutes}`;
    }

    beforeEach(() => {
        const bucket = host().at("/var/bucket");
        host().run("mkdir -p /var/bucket /var/lib/quorate/snapshots");
        host().fake(
            "rclone",
            `file=${bucket}/$(basename "\${!#}")
            case $* in
                *" lsf "*) find ${bucket} -type f -printf '%s %f\\n' ;;
                *" copyto "*) cp "\${@: -2:1}" "$file" ;;
                *" deletefile "*) rm "$file" ;;
            esac`,
        );
    });

    it("is not taken by the next control plane too, until it has failed", () => {
        const { stdout } = host().run(
            controlPlaneAt(0, `distribute() { ${secondIsDue(6)}; }; look; ${secondIsDue(6)}`),
        );
        assert.deepEqual([stdout, storedFiles()], ["waits\ndue\n", []]);
    });

    it("holds the others back for as long as it lasts", () => {
        // The clock of the renewals is 25 minutes later.
        const later = `eval "renew_now() $(declare -f renew_marker | tail -n +2)"
            renew_marker() { [ -z "$marker" ] || EPOCHSECONDS=${TEN + 25 * 60}; renew_now "$@"; }`;
        const renewed = `timeout 20 bash --norc -c 'until [ -e /var/bucket/*T102500Z* ]; do sleep 0.02; done'`;
        const upload = `distribute() { ${renewed}; ${secondIsDue(30)}; }`;
        const { stdout } = host().run(controlPlaneAt(0, `${later}\nmarker_renewal=0.05; ${upload}; look`));
        assert.deepEqual([stdout, storedFiles()], ["waits\n", []]);
    });

    it("is taken over immediately when its script is killed", () => {
        assert.equal(
            host().run(controlPlaneAt(0, "distribute() { ls /var/bucket; kill -KILL $$; }; look")).stdout.trim(),
            `${SERIES}-20261128T100000Z-cp1.uploading`,
        );
        assert.equal(host().run(secondIsDue(6)).stdout, "due\n");
    });

    it("is taken over ten minutes after its host lost power, or by that host after its boot", () => {
        host().write(`/var/bucket/${SERIES}-20261128T100200Z-cp1.uploading`, "cp1\n");
        assert.equal(host().run(`${secondIsDue(11)}; ${secondIsDue(13)}`).stdout, "waits\ndue\n");
        assert.equal(host().run(controlPlaneAt(5, "is_due far")).code, 0);
        assert.deepEqual([host().run(controlPlaneAt(13, "prune far")).code, storedFiles()], [0, []]);
    });
});
