import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../model/clusterConfig";
import { alarmAge } from "../../../model/cluster/snapshots";
import { ConfigError } from "../../../model/configError";
import { parseSnapshotSecrets } from "../../../model/snapshotSecrets";
import { RECIPIENTS } from "../../fakes/ageKeys";
import { testCa } from "../../fakes/testCertificates";
import { problemsOf, refuses } from "./refusals";
import { configWith, HOST_KEY, inputWith } from "./sampleConfig";

type Snapshots = NonNullable<ClusterConfigInput["snapshots"]>;

const SECRET_KEY = "AGE-SECRET-KEY-1QQPQYP8PXZ4VSQRGEVPTRJDSJNF8A7HPHMJ3T3VZ5DJ5Y2MMGYVQ3C7XLU";
const s3 = {
    kind: "s3",
    name: "offsite",
    endpoint: "https://s3.example.org",
    bucket: "etcd",
    accessKeyId: "AK1",
} as const;
const sftp = {
    kind: "sftp",
    name: "backup1",
    host: "10.89.0.90",
    user: "backup",
    hostKey: HOST_KEY,
    directory: "/srv/snapshots",
} as const;
const snapshots = (change: Snapshots) => (input: ClusterConfigInput) =>
    (input.snapshots = { recipients: [RECIPIENTS[0]], ...change });

describe("the snapshot settings", () => {
    it("take no snapshots until there is a recipient", () => {
        assert.deepEqual(configWith().snapshots.recipients, []);
        refuses(
            snapshots({ recipients: [], stores: [s3] }),
            ["snapshots.recipients"],
            /nobody who could open a snapshot/,
        );
    });

    it("alert after two missed intervals by default", () => {
        assert.equal(alarmAge(configWith(snapshots({ interval: "6h" })).snapshots).wholeSeconds, 12 * 3600);
        assert.equal(alarmAge(configWith(snapshots({ alarmAge: "90m" })).snapshots).wholeSeconds, 5400);
        refuses(snapshots({ alarmAge: "1h" }), ["snapshots.alarmAge"], / is not longer than snapshots\.interval /);
        refuses(snapshots({ interval: "5m" }), ["snapshots.interval"], /is too short; write .* or more/);
    });

    it("accept no secret key, and show none", () => {
        const [problem] = problemsOf(inputWith(snapshots({ recipients: [SECRET_KEY] })));
        assert.equal(problem?.path, "snapshots.recipients[0]");
        assert.match(problem?.message ?? "", /is a secret key, which must not come near the cluster/);
        assert.ok(!problem?.message.includes(SECRET_KEY));
    });

    it("detect a truncated or mistyped public key", () => {
        for (const wrong of [RECIPIENTS[0].slice(0, -1), RECIPIENTS[0].replace("xve77", "xve78"), "ssh-ed25519 AAAA"]) {
            refuses(snapshots({ recipients: [wrong] }), ["snapshots.recipients[0]"], /is no public key of age/);
        }
    });

    it("require a unique name for each store", () => {
        refuses(
            snapshots({ stores: [s3, { ...sftp, name: "offsite" }] }),
            ["snapshots.stores[1].name"],
            /^offsite is already snapshots\.stores\[0\]/,
        );
    });

    it("accept a store's CA only as complete certificates, and show no private key", () => {
        const { pem, key } = testCa();
        const problems = (ca: string) => problemsOf(inputWith(snapshots({ stores: [{ ...s3, ca }] })));
        configWith(snapshots({ stores: [{ ...s3, ca: `# Root\n${pem}${pem}`.replaceAll("\n", "\r\n  ") }] }));
        for (const wrong of ["/etc/ssl/ca.crt", "", pem + pem.slice(0, 200), pem.replace("MII", "")])
            assert.match(problems(wrong)[0]?.message ?? "", /is not a complete PEM certificate/);
        assert.match(problems(pem + key)[0]?.message ?? "", /^holds a private key[^\n]*$/);
    });

    it("show no password of a store's URL", () => {
        const endpoint = "https://me:hunter2@s3.example.org";
        const [problem] = problemsOf(inputWith(snapshots({ stores: [{ ...s3, endpoint }] })));
        assert.match(problem?.message ?? "", /holds a user or a password/);
        assert.ok(!problem?.message.includes("hunter2"));
    });
});

describe("the secrets of snapshots", () => {
    const config = configWith(snapshots({ stores: [s3, sftp] })).snapshots;
    const privateKey = "-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNzaA==\n-----END OPENSSH PRIVATE KEY-----\n";
    const problems = (input: unknown) => {
        try {
            parseSnapshotSecrets(config, input);
        } catch (error) {
            assert.ok(error instanceof ConfigError);
            return error.problems;
        }
        return [];
    };

    it("are one for each store, and the webhook's address", () => {
        assert.deepEqual(
            problems({ stores: { offsite: "abc/+1", backup1: privateKey }, webhook: "https://hooks.example/a" }),
            [],
        );
    });

    it("are requested by name, with the command that stores them", () => {
        assert.deepEqual(
            problems({ stores: { offsite: "abc", other: "abc" } }).map(({ path }) => path),
            ["stores.backup1", "stores.other"],
        );
        assert.match(
            problems({})[0]?.message ?? "",
            /pulumi config set --stack STACK --secret --path 'quorate:snapshotSecrets\.stores\.offsite'/,
        );
    });

    it("are in no message, also when they are wrong", () => {
        const messages = problems({
            stores: { offsite: "my secret\n[other]", backup1: privateKey },
            webhook: "hunter2",
        });
        assert.equal(messages.length, 2);
        assert.ok(!/my secret|hunter2/.test(JSON.stringify(messages)));
    });
});
