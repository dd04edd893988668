import assert from "node:assert/strict";
import type { PlainBackupsArgs } from "../../../../components/workload/veleroArgs";
import { veleroObjects } from "../../../../components/workload/veleroObjects";
import { parseBackups } from "./parsed";
import { type Changeable, accepts, backupsArgs, refuses } from "./sampleArgs";

const parse = (args: PlainBackupsArgs) => parseBackups("velero", args);

function objects(change: (args: Changeable) => void = () => undefined): Changeable {
    const args = backupsArgs();
    change(args);
    return veleroObjects(parse(args));
}

describe("backups refuse", () => {
    refuses(backupsArgs, parse, [
        ["no store", (a) => delete a.store, "store", /is missing; write the S3 store that backups go to/],
        [
            "a bucket without a prefix for this cluster",
            (a) => delete a.store.folder,
            "store.folder",
            /for this cluster alone/,
        ],
        [
            "a prefix that starts with a slash",
            (a) => (a.store.folder = "/prod"),
            "store.folder",
            /"\/prod" is no folder/,
        ],
        [
            "a missing setting for Secrets",
            (a) => delete a.secrets,
            "secrets",
            /is required, because Velero encrypts nothing/,
        ],
        [
            "an invalid schedule",
            (a) => (a.schedule = "daily"),
            "schedule",
            /"daily" is not a cron schedule; write minute/,
        ],
        [
            "no choice about volumes, in a store that may not read Secrets",
            (a) => delete a.volumes,
            "volumes",
            /write true if .*, or false/,
        ],
        [
            "to encrypt volumes with Velero's public password by default",
            (a) => ((a.secrets = "inClear"), delete a.volumes),
            "volumes",
            /quorate:volumePassword.* true .*Velero's public password/,
        ],
        ["an empty password", (a) => (a.volumePassword = "\n"), "volumePassword", /is empty/],
        ["a retention of zero", (a) => (a.keepDays = 0), "keepDays", /of at least 1/],
        ["a mutable image tag", (a) => (a.image = "velero/velero:latest"), "image", /the mutable tag "latest"/],
        ["an unknown key", (a) => (a.interval = "1h"), "(top level)", /unknown "interval"/],
    ]);

    it("an invalid secret key, without quoting it", () => {
        const args = backupsArgs();
        const wrong = { ...args, store: { ...args.store, secretAccessKey: "two words" } };
        assert.throws(
            () => parse(wrong),
            ({ message }: Error) =>
                /store\.secretAccessKey: is neither/.test(message) && !message.includes("two words"),
        );
    });
});

describe("backups accept", () => {
    accepts(backupsArgs, parse, {
        "only the required arguments": () => undefined,
        "a digest": (a) => (a.image = `registry.example/velero@sha256:${"0".repeat(64)}`),
        "another time": (a) => (a.schedule = "@every 6h"),
    });
});

describe("Velero", () => {
    it("writes to the store's bucket under the cluster's prefix, with the credentials of its Secret", () => {
        const { location, credentials } = objects();
        assert.equal(location.metadata.name, "default");
        assert.deepEqual(location.spec, {
            provider: "velero.io/aws",
            default: true,
            objectStorage: { bucket: "cluster-snapshots", prefix: "velero/prod" },
            credential: { name: credentials.metadata.name, key: "cloud" },
            config: {
                region: "us-east-1",
                s3Url: "https://s3.example.org",
                s3ForcePathStyle: "true",
                checksumAlgorithm: "",
            },
        });
        assert.equal(
            credentials.stringData.cloud,
            "[default]\naws_access_key_id=AKIAIOSFODNN7EXAMPLE\naws_secret_access_key=wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY\n",
        );
    });

    it("keeps its checksums on AWS", () => {
        const { location } = objects((args) => (args.store.endpoint = "https://s3.eu-central-1.amazonaws.com"));
        assert.ok(!("checksumAlgorithm" in location.spec.config));
    });

    it("backs up all objects every night for 30 days, by default", () => {
        assert.deepEqual(objects().schedule.spec, {
            schedule: "0 1 * * *",
            template: {
                includeClusterResources: true,
                ttl: "720h0m0s",
                excludedResources: ["secrets"],
                defaultVolumesToFsBackup: false,
                snapshotVolumes: false,
            },
        });
    });

    it("backs up Secrets only if configured", () => {
        const { template } = objects((args) => (args.secrets = "inClear")).schedule.spec;
        assert.ok(!("excludedResources" in template));
    });

    it("never backs up its own objects, which include the store's credentials", () => {
        const { agent, ...others } = objects((args) => ((args.volumes = true), (args.volumePassword = "sesame")));
        for (const { metadata } of [agent, ...Object.values<Changeable>(others)]) {
            assert.equal(metadata.labels["velero.io/exclude-from-backup"], "true");
        }
        for (const { spec } of [agent, others.server]) {
            assert.equal(spec.template.metadata.labels["velero.io/exclude-from-backup"], "true");
        }
    });

    it("installs its plugin and CRDs before its server starts", () => {
        const { spec } = objects((args) => (args.image = "velero/velero:v1.18.4")).server.spec.template;
        const [plugin, definitions] = spec.initContainers;
        assert.deepEqual(plugin.volumeMounts, [{ name: "plugins", mountPath: "/target" }]);
        assert.equal(definitions.image, "velero/velero:v1.18.4");
        assert.deepEqual(
            [...definitions.command, ...definitions.args],
            ["/velero", "install", "--crds-only", "--apply"],
        );
    });

    it("marks its server's volumes as disposable, so that they stop no drain", () => {
        const { metadata, spec } = objects().server.spec.template;
        const disposable = metadata.annotations["cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"];
        assert.equal(disposable, spec.volumes.map(({ name }) => name).join());
    });

    it("never runs two servers at once", () => {
        const { replicas, strategy } = objects().server.spec;
        assert.deepEqual([replicas, strategy], [1, { type: "Recreate" }]);
    });

    it("is ready only once its server has started", () => {
        const [server] = objects().server.spec.template.spec.containers;
        assert.deepEqual(server.readinessProbe?.tcpSocket, { port: 8085 });
    });

    it("has the volumes' password where it looks for it, and otherwise keeps the one of earlier backups", () => {
        const { metadata } = objects((args) => (args.volumePassword = "sesame")).password;
        assert.deepEqual([metadata.namespace, metadata.name], ["kube-system", "velero-repo-credentials"]);
        assert.equal(objects((args) => (args.volumes = true)).password, undefined);
    });

    it("goes through the proxy that it was given", () => {
        const { containers } = objects((args) => (args.env = { https_proxy: "http://p:1" })).server.spec.template.spec;
        assert.deepEqual(containers[0].env.at(-1), { name: "https_proxy", value: "http://p:1" });
    });

    it("backs up volumes with a node agent, unless they are declined", () => {
        assert.equal(objects((args) => (args.volumes = false)).agent, undefined);
        const { agent, schedule } = objects((args) => ((args.volumePassword = "sesame"), delete args.volumes));
        assert.equal(schedule.spec.template.defaultVolumesToFsBackup, true);
        const { metadata, spec } = agent.spec.template;
        assert.deepEqual([agent.metadata.name, metadata.labels.role], ["node-agent", "node-agent"]);
        assert.deepEqual(spec.tolerations, [{ operator: "Exists" }]);
        assert.deepEqual(spec.volumes[1], { name: "host-pods", hostPath: { path: "/var/lib/kubelet/pods" } });
        assert.deepEqual(spec.containers[0].volumeMounts[1], {
            name: "host-pods",
            mountPath: "/host_pods",
            mountPropagation: "HostToContainer",
        });
    });
});
