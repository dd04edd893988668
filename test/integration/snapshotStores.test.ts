import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readdirSync } from "node:fs";
import type { ClusterConfigInput } from "../../model/clusterConfig";
import { RECIPIENTS } from "../fakes/ageKeys";
import { bashHost } from "../unit/steps/bashHost";
import { ensureS3Server, S3Server } from "../contract/steps/s3Server";
import { SftpServer } from "../contract/steps/sftpServer";
import { snapshotHost } from "../contract/steps/snapshotHost";

const SECRET = "not for other eyes";

describe("snapshots in stores", function () {
    this.timeout(20 * 60_000);
    const host = bashHost();
    const member = snapshotHost(host);
    let s3: S3Server;
    let sftp: SftpServer;
    before(async () => {
        s3 = await S3Server.start(await ensureS3Server());
        sftp = await SftpServer.start();
    });
    after(async () => {
        await s3?.stop();
        sftp?.stop();
    });

    const filesIn = (directory: string) => readdirSync(directory).sort();
    const files = {
        // The server keeps a hidden directory there.
        offsite: () => filesIn(s3.bucket).filter((name) => !name.startsWith(".")),
        backup1: () => filesIn(sftp.at("srv/etcd")),
    };
    const filesOfSnapshot = (name: string) => [`${name}.json`, `${name}.tar.zst.age`];

    function install(change: Partial<ClusterConfigInput["snapshots"]> = {}, secretKey = s3.secretAccessKey): void {
        const { endpoint, accessKeyId } = s3;
        const { port, hostKey } = sftp;
        member().install(
            (input) =>
                (input.snapshots = {
                    recipients: [RECIPIENTS[0]],
                    stores: [
                        { kind: "s3", name: "offsite", endpoint, bucket: "snapshots", accessKeyId },
                        {
                            kind: "sftp",
                            name: "backup1",
                            host: "127.0.0.1",
                            port,
                            user: "backup",
                            hostKey,
                            directory: "/srv/etcd",
                        },
                    ],
                    ...change,
                }),
            { stores: { offsite: secretKey, backup1: sftp.clientKey } },
        );
    }

    beforeEach(() => member().etcdctl("put", "/registry/secrets/default/a", SECRET));
    afterEach(() => {
        for (const directory of [s3.bucket, sftp.at("")]) execFileSync("find", [directory, "-type", "f", "-delete"]);
    });

    it("are uploaded to all stores, read back, and not taken again until the next interval", () => {
        install();
        assert.deepEqual(member().snapshot("look"), { code: 0, stdout: "", stderr: "" });
        const [, name = ""] = /^newest (\S+) offsite$/m.exec(member().stateText()) ?? [];
        assert.match(name, /^sample-0f1e2d3c-\d{8}T\d{6}Z-cp1$/);
        assert.deepEqual([files.offsite(), files.backup1()], [filesOfSnapshot(name), filesOfSnapshot(name)]);
        assert.deepEqual(member().snapshot("look"), { code: 0, stdout: "", stderr: "" });
        assert.deepEqual(files.offsite(), filesOfSnapshot(name));
        const clear = execFileSync("bash", ["-c", `grep -rlaF "${SECRET}" ${s3.bucket} ${sftp.at("")} || true`]);
        assert.equal(clear.toString(), "");
    });

    it("go to the reachable stores, and to the others once they are back", async () => {
        install();
        await s3.halt();
        const { code, stderr } = member().snapshot("look");
        assert.equal(code, 1);
        assert.match(stderr, /^offsite cannot be listed: .*connection refused/m);
        const first = files.backup1();
        assert.equal(first.length, 2);
        assert.match(member().stateText(), /^failure offsite cannot be listed/m);
        await s3.run();
        assert.equal(member().snapshot("look").code, 0);
        assert.equal(files.offsite().length, 2);
        assert.deepEqual(files.backup1(), first);
    });

    it("are pruned by the retention policy, except those of other clusters", () => {
        install({ keep: { last: 1, hourly: 0, daily: 0, weekly: 0, onDemand: 1 } });
        const others = ["sample-00000000-20200101T000000Z-cp1.json", "notes.txt"];
        for (const file of others) execFileSync("touch", [`${s3.bucket}/${file}`]);
        member().create();
        const newest = member().create();
        assert.deepEqual(files.offsite(), [...others, ...filesOfSnapshot(newest)].sort());
        assert.deepEqual(files.backup1(), filesOfSnapshot(newest));
    });

    it("fail with the store's own message, and without the secret, when it rejects the key", () => {
        install({}, "wrong-key");
        const { code, stderr } = member().snapshot("create");
        assert.equal(code, 1);
        assert.match(stderr, /offsite did not accept the snapshot: .*status code: 403/);
        assert.ok(!stderr.includes("wrong-key"));
        assert.equal(files.backup1().length, 2);
    });
});
