import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { parseSnapshotCheck } from "../../maintenance/adapters/host/snapshotStatus";
import { bashHost } from "../unit/steps/bashHost";
import { ageKeys, externalEtcd, snapshotHost } from "../contract/steps/snapshotHost";

const DIRECTORY = "/var/backups/quorate";
const SECRET = "not for other eyes";

describe("snapshots on a control plane's own disk", function () {
    this.timeout(10 * 60_000);
    const host = bashHost();
    const keys = ageKeysOnce();
    const member = snapshotHost(host);
    beforeEach(() => {
        member().etcdctl("put", "/registry/secrets/default/a", SECRET);
        member().install((input) => (input.snapshots = { recipients: keys().map(({ recipient }) => recipient) }));
    });

    const files = () => readdirSync(host().at(DIRECTORY)).sort();
    const content = (file: string) => readFileSync(host().at(path.join(DIRECTORY, file)));
    const open = (file: string, identity: string) =>
        spawnSync("bash", ["-c", `age --decrypt --identity <(printf %s "$IDENTITY") | zstd -dqc | tar -xO etcd.db`], {
            input: content(file),
            env: { ...process.env, IDENTITY: identity },
            maxBuffer: 1 << 30,
        });

    it("are taken once per interval, complete and with a manifest", () => {
        assert.deepEqual(member().snapshot("look"), { code: 0, stdout: "", stderr: "" });
        const [manifest = "", bundle = "", ...others] = files();
        assert.deepEqual(others, []);
        const manifestFields = JSON.parse(content(manifest).toString()) as Record<string, unknown>;
        assert.equal(`${String(manifestFields["name"])}.json`, manifest);
        assert.equal(manifestFields["bytes"], content(bundle).length);
        assert.equal((manifestFields["database"] as { revision: number }).revision, 2);
        assert.ok((manifestFields["contents"] as string[]).includes("pki/ca.key"));
        member().snapshot("look");
        assert.deepEqual(files(), [manifest, bundle]);
        const check = parseSnapshotCheck(member().stateText());
        assert.deepEqual(check?.newest, { "own disk": new Date(String(manifestFields["takenAt"])) });
        assert.equal(check.failure, undefined);
    });

    it("wait for a restore, which is about to stop etcd", () => {
        host().write("/var/lib/quorate/restore", "{}");
        host().write("/calls", "");
        host().fake("sleep", `rm -f ${host().at("/var/lib/quorate/restore")}`);
        member().snapshot("look");
        assert.deepEqual([host().calls()[0], files().length], ["sleep 1", 2]);
    });

    it("are not skipped when the timer fires while a restore reads one", () => {
        // Holds the host's lock until another process waits for it.
        const holder = `exec 8>/run/quorate-snapshot/turn; flock 8; inode=$(stat -c %i /run/quorate-snapshot/turn)
            timeout 20 sh -c "until grep -q -- '->.*:$inode ' /proc/locks; do sleep 0.05; done" >/dev/null 2>&1 &`;
        host().run(`mkdir -p /run/quorate-snapshot; ${holder}`);
        member().snapshot("look");
        assert.equal(files().length, 2);
    });

    it("come from a responding member of external etcd, with this control plane's files", () => {
        member().install((input) => {
            externalEtcd(input);
            input.snapshots = { recipients: keys().map(({ recipient }) => recipient) };
        });
        const manifest = JSON.parse(content(`${member().create()}.json`).toString()) as Record<string, unknown>;
        assert.equal((manifest["database"] as { revision: number }).revision, 2);
        assert.ok((manifest["contents"] as string[]).includes("quorate/encryption.yaml"));
    });

    it("can be decrypted by each recipient's key and no other, and contain no plaintext", () => {
        const bundle = `${member().create()}.tar.zst.age`;
        for (const { identity } of keys()) assert.ok(open(bundle, identity).stdout.includes(SECRET));
        assert.match(open(bundle, ageKeys().identity).stderr.toString(), /no identity matched/);
        const clear = execFileSync("bash", [
            "-c",
            `grep -rlaF -e "${SECRET}" -e "PRIVATE KEY" ${host().at(DIRECTORY)} || true`,
        ]);
        assert.equal(clear.toString(), "");
    });

    it("fail visibly while the member is down, and earlier ones are kept", async () => {
        const before = member().create();
        await member().stop();
        const reportFile = host().at("/told");
        host().write("/var/lib/quorate/snapshots/webhook", 'url = "http://127.0.0.1:1/"\n');
        host().fake("curl", `printf '%s\\n' "$*" >>${reportFile}`);
        host().run(`sed -i 's/^patience=.*/patience=0/' /usr/local/lib/quorate/snapshot`);
        const failed = [member().snapshot("create"), member().snapshot("create")];
        for (const { code, stderr } of failed) {
            assert.equal(code, 1);
            assert.match(stderr, /its etcd member does not respond/);
        }
        assert.match(member().stateText(), /^failure its etcd member does not respond/m);
        assert.match(
            host().read("/var/lib/prometheus/node-exporter/quorate-snapshot.prom"),
            /^quorate_snapshot_failed\{.*\} 1$/m,
        );
        assert.equal(
            host()
                .read("/told")
                .match(/"state":"snapshot failed"/g)?.length,
            1,
        );
        assert.deepEqual(files(), [`${before}.json`, `${before}.tar.zst.age`]);
    });

    it("leave no file under a final name when the disk is full", () => {
        const before = member().create();
        // No file may grow beyond 8 KiB, as on a disk that is full.
        const { code, stderr } = host().run("ulimit -f 8; /usr/local/lib/quorate/snapshot create");
        assert.equal(code, 1);
        assert.match(stderr, /etcdctl could not save a snapshot/);
        assert.deepEqual(files(), [`${before}.json`, `${before}.tar.zst.age`]);
    });

    it("leave 15 % of the disk to etcd and kubelet", () => {
        host().fake("df", 'echo "Avail 1B-blocks"; echo "100000 1000000"');
        const { code, stderr } = member().snapshot("create");
        assert.equal(code, 1);
        assert.match(stderr, /15 % of the disk must stay free; free up disk space/);
    });

    it("are refused if the member's database does not match its hash", () => {
        const etcdctl = member().tool("etcdctl");
        host().fake(
            "etcdctl",
            `${etcdctl} "$@" || exit; for file; do :; done; case $* in *"snapshot save"*) printf X | dd of="$file" bs=1 seek=9000 conv=notrunc status=none ;; esac`,
        );
        const { code, stderr } = member().snapshot("create");
        assert.equal(code, 1);
        assert.match(stderr, /the snapshot of the database is damaged/);
        assert.deepEqual(files(), []);
    });
});

/** Two key pairs, generated on first use. */
function ageKeysOnce() {
    let cachedKeys: ReturnType<typeof ageKeys>[] | undefined;
    return () => (cachedKeys ??= [ageKeys(), ageKeys()]);
}
