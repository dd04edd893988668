import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { bashHost } from "../unit/steps/bashHost";
import { type DroppingProxy, droppingProxy } from "../contract/steps/droppingProxy";
import { HOST_KEY_TYPES, OpenSshServer } from "../contract/steps/openSshServer";
import { skipWithoutRoot } from "../contract/steps/startedForEachTest";
import { FILES, NAME, StoreHost } from "../contract/steps/storeHost";

const OK = { code: 0, stdout: "", stderr: "" };
const MEBI = 2 ** 20;

describe("an SFTP store on stock OpenSSH", function () {
    this.timeout(5 * 60_000);
    const host = bashHost();
    let sshd: OpenSshServer;
    let proxy: DroppingProxy;
    let directory: string;
    let count = 0;
    before(async function () {
        skipWithoutRoot(this);
        await ensurePrograms(["rclone", "ssh"], new Progress());
        sshd = await OpenSshServer.start();
        proxy = await droppingProxy(sshd.port);
    });
    after(() => {
        proxy?.close();
        return sshd?.stop();
    });
    beforeEach(() => (directory = sshd.directory(`test${count++}`)));

    function storeHostPinning(hostKey = sshd.hostKey("ed25519")): StoreHost {
        const store = { kind: "sftp", name: "backup1", host: "127.0.0.1", port: proxy.port, user: sshd.user } as const;
        return new StoreHost(host(), { ...store, hostKey, directory }, sshd.clientKey);
    }
    const storedFiles = () => (existsSync(directory) ? readdirSync(directory).sort() : []);
    const rclone = () => execFileSync("bash", ["-c", "type -P rclone"], { encoding: "utf8" }).trim();

    for (const type of HOST_KEY_TYPES)
        it(`receives a snapshot when its ${type} host key is pinned`, async () => {
            assert.deepEqual(await storeHostPinning(sshd.hostKey(type)).deliver(), OK);
            assert.deepEqual(storedFiles(), FILES);
        });

    it("is not logged in to once another key is pinned, whatever was learned from it before", async () => {
        assert.equal((await storeHostPinning().run("list")).code, 0);
        host().fake("sleep");
        const logins = () => sshd.log().match(/Accepted publickey/g)?.length;
        const before = logins();
        const { code, stderr } = await storeHostPinning(sshd.hostKey("stranger")).deliver();
        assert.equal(code, 1);
        assert.match(stderr, /^backup1 did not accept the snapshot: .*does not have the pinned hostKey/);
        assert.deepEqual([storedFiles(), logins()], [[], before]);
    });

    it("receives the snapshots of two clusters whose hosts have the same name, at the same time", async () => {
        const upload = (series: string) =>
            `echo ${series} >"$aside/${series}"; series=${series} bring backup1 "$aside/${series}"`;
        const store = storeHostPinning();
        host().write("/other", `source <(sed '$d' ${host().at("/usr/local/lib/quorate/snapshot")}); ${upload("two")}`);
        // The second cluster uploads between the first one's upload and its rename.
        host().fake("rclone", `[[ $* != *moveto*/one ]] || bash ${host().at("/other")}; exec ${rclone()} "$@"`);
        assert.deepEqual(await store.run(upload("one")), OK);
        assert.deepEqual(
            storedFiles().map((name) => readFileSync(`${directory}/${name}`, "utf8")),
            ["one\n", "two\n"],
        );
    });

    it("prunes a snapshot that another control plane has just pruned, and reports one that it cannot delete", async () => {
        const store = storeHostPinning();
        assert.deepEqual(await store.deliver(), OK);
        assert.deepEqual(await store.run(`drop backup1 ${NAME}.json gone.json`), OK);
        execFileSync("chmod", ["a-w", directory]);
        const refused = await store.run(`drop backup1 ${NAME}.tar.zst.age || fail "$(why)"`);
        assert.match(refused.stderr, /permission denied/);
    });

    it("receives a snapshot when the connection drops once in each direction", async () => {
        host().fake("sleep");
        Object.assign(proxy, { drops: { up: 1, down: 1 }, afterBytes: MEBI });
        assert.deepEqual(await storeHostPinning().deliver(3 * MEBI), OK);
        assert.deepEqual([storedFiles(), proxy.drops], [FILES, { up: 0, down: 0 }]);
    });

    it("returns exactly the requested part of a file when the connection drops during the read", async () => {
        host().fake("sleep");
        const store = storeHostPinning();
        assert.deepEqual(await store.deliver(3 * MEBI), OK);
        Object.assign(proxy, { drops: { up: 0, down: 1 }, afterBytes: MEBI });
        const { stdout } = await store.run(`slice backup1 ${NAME}.tar.zst.age 1000 ${2 * MEBI} | digest`);
        const part = readFileSync(`${directory}/${NAME}.tar.zst.age`).subarray(1000, 1000 + 2 * MEBI);
        assert.deepEqual([stdout.trim(), proxy.drops.down], [createHash("sha256").update(part).digest("hex"), 0]);
    });

    it("keeps an upload that cannot be read back, without a manifest, and does not blame the disks", async () => {
        host().fake("sleep");
        host().fake(
            "rclone",
            `[[ $* != *" cat "* ]] || { echo "connection lost" >&2; exit 1; }; exec ${rclone()} "$@"`,
        );
        const { stderr } = await storeHostPinning().deliver();
        assert.match(stderr, /^backup1 accepted the snapshot, but it could not be read back: connection lost\n$/);
        assert.deepEqual(storedFiles(), [`${NAME}.tar.zst.age`]);
    });

    it("deletes an upload that differs after a complete read", async () => {
        const damage = `[[ $* != *" cat "* ]] || truncate -s 10 ${directory}/${NAME}.tar.zst.age`;
        host().fake("rclone", `${damage}; exec ${rclone()} "$@"`);
        assert.match((await storeHostPinning().deliver()).stderr, /returned a file that differs from the upload/);
        assert.deepEqual(storedFiles(), []);
    });
});
