import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { readdirSync } from "node:fs";
import { promisify } from "node:util";
import { ensurePrograms } from "../../lab/programs";
import { Progress } from "../../lab/progress";
import { SNAPSHOT_PROGRAM } from "../../steps/snapshot/snapshotScripts";
import { type DroppingProxy, droppingProxy } from "../contract/steps/droppingProxy";
import { OpenSshServer } from "../contract/steps/openSshServer";
import { ensureS3Server, S3Server } from "../contract/steps/s3Server";
import { ageKeys, snapshotHost } from "../contract/steps/snapshotHost";
import { skipWithoutRoot } from "../contract/steps/startedForEachTest";
import { bashHost } from "../unit/steps/bashHost";

describe("a scheduled snapshot over connections that drop once in each direction", function () {
    this.timeout(20 * 60_000);
    const host = bashHost();
    const member = snapshotHost(host);
    let s3: S3Server;
    let sshd: OpenSshServer;
    let proxies: DroppingProxy[] = [];
    before(async function () {
        skipWithoutRoot(this);
        await ensurePrograms(["ssh"], new Progress());
        s3 = await S3Server.start(await ensureS3Server());
        sshd = await OpenSshServer.start();
        proxies = await Promise.all([Number(new URL(s3.endpoint).port), sshd.port].map(droppingProxy));
    });
    after(async () => {
        for (const proxy of proxies) proxy.close();
        await Promise.all([s3?.stop(), sshd?.stop()]);
    });

    it("reaches a real S3 server and stock OpenSSH, and both copies decrypt", async () => {
        const { identity, recipient } = ageKeys();
        const directory = sshd.directory("snapshots");
        const [endpoint, port] = [`http://127.0.0.1:${proxies[0].port}`, proxies[1].port];
        const hostKey = sshd.hostKey("ed25519");
        const stores = [
            { kind: "s3", name: "offsite", endpoint, bucket: "snapshots", accessKeyId: s3.accessKeyId },
            { kind: "sftp", name: "backup1", host: "127.0.0.1", port, user: sshd.user, hostKey, directory },
        ];
        member().install((input) => (input.snapshots = { recipients: [recipient], stores }), {
            stores: { offsite: s3.secretAccessKey, backup1: sshd.clientKey },
        });
        const value = randomBytes(90_000).toString("base64");
        member().etcdctl("put", "/registry/configmaps/default/large", value);
        for (const proxy of proxies) Object.assign(proxy, { drops: { up: 1, down: 1 }, afterBytes: 50_000 });
        host().fake("sleep");

        // Asynchronously, because the proxies run in this process.
        const env = { PATH: `${host().at("/fakes")}:${process.env["PATH"]}` };
        await promisify(execFile)(host().at(SNAPSHOT_PROGRAM), ["look"], { env });

        for (const { drops } of proxies) assert.deepEqual(drops, { up: 0, down: 0 });
        const [, name] = /^newest (\S+) offsite$/m.exec(member().stateText()) ?? [];
        host().write("/key", identity);
        for (const store of [s3.bucket, directory]) {
            // versitygw keeps its own directory in the bucket.
            const files = readdirSync(store).filter((file) => file !== ".sgwtmp");
            assert.deepEqual(files.sort(), [`${name}.json`, `${name}.tar.zst.age`]);
            const extract = `set -o pipefail; age -d -i ${host().at("/key")} ${store}/*.age | zstd -dq | tar -xO etcd.db`;
            assert.ok(execFileSync("bash", ["--norc", "-c", extract], { maxBuffer: 2 ** 26 }).includes(value));
        }
    });
});
