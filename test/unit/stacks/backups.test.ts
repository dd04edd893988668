import assert from "node:assert/strict";
import { backupsArgs } from "../../../stacks/backups";
import { s3Access } from "../../../stacks/s3Access";
import { veleroObjects } from "../../../components/workload/veleroObjects";
import { parseWorkloadsConfig } from "../../../model/workloadsConfig";
import { RECIPIENTS } from "../../fakes/ageKeys";
import { testCa } from "../../fakes/testCertificates";
import { parseBackups } from "../components/workload/parsed";
import { HOST_KEY, configWith } from "../model/sampleConfig";

const SECRET = "wJalrXUtnFEMI/K7MDENG";
const S3 = { endpoint: "https://s3.example.org", bucket: "etcd", accessKeyId: "AK1" };

/** The outputs that the cluster's stack passes to the workloads stack. */
function clusterOutputs(proxy: { https?: string } = {}, more = {}) {
    const config = configWith((input) => {
        input.proxy = proxy;
        input.snapshots = {
            recipients: [RECIPIENTS[0]],
            stores: [
                { kind: "s3", name: "offsite", ...S3, ...more },
                { kind: "sftp", name: "disk", host: "b", user: "u", hostKey: HOST_KEY, directory: "/srv" },
            ],
        };
    });
    return s3Access({ config, snapshotSecrets: { stores: { offsite: SECRET, disk: "key" } } });
}

function args(store: string, stores: ReturnType<typeof clusterOutputs> | undefined, more: object = {}) {
    const config = {
        cluster: "prod",
        ingress: { controller: "none" },
        backups: { store, secrets: "inClear", volumes: true, ...more },
    };
    const { cluster, backups } = parseWorkloadsConfig(config);
    assert.ok(backups);
    return backupsArgs({ cluster, backups }, "sample", stores);
}

describe("backups in the stack of workloads", () => {
    it("go to the store of the cluster's snapshots, below the cluster's name", () => {
        const { store, env } = parseBackups("velero", args("offsite", clusterOutputs()));
        assert.deepEqual(store, { ...S3, region: "us-east-1", secretAccessKey: SECRET, folder: "velero/sample" });
        assert.deepEqual(env, {});
    });

    it("contain volumes, unless they are declined", () => {
        const hasVolumes = (more) =>
            veleroObjects(parseBackups("velero", args("offsite", clusterOutputs(), more))).schedule.spec.template
                .defaultVolumesToFsBackup;
        assert.deepEqual([hasVolumes({}), hasVolumes({ volumes: false })], [true, false]);
        for (const secrets of ["leftOut", "inClear"])
            assert.throws(() => hasVolumes({ secrets, volumes: undefined }), /volumes: is required/);
    });

    it("trust the private CA of that store", () => {
        const { pem } = testCa();
        const { location } = veleroObjects(parseBackups("velero", args("offsite", clusterOutputs({}, { ca: pem }))));
        assert.equal(Buffer.from(location.spec.objectStorage.caCert ?? "", "base64").toString(), pem);
    });

    it("may take Velero from a private registry", () => {
        const image = "registry.example.org/velero:v1.18.4";
        assert.equal(args("offsite", clusterOutputs(), { image }).image, image);
    });

    it("use the site's proxy, as snapshots do", () => {
        const { env } = args("offsite", clusterOutputs({ https: "http://proxy.example:3128" }));
        assert.equal(env?.["https_proxy"], "http://proxy.example:3128");
        assert.match(String(env?.["no_proxy"]), /^localhost,.*10\.89\.0\.10$/);
    });

    it("are refused without an S3 store of that name, and list the existing ones", () => {
        for (const [stores, known] of [
            [clusterOutputs(), "offsite"],
            [undefined, "none"],
        ] as const) {
            assert.throws(
                () => args("disk", stores),
                new RegExp(
                    `backups\\.store: disk is no s3 store .* stack "prod", which has ${known}; write one of them`,
                ),
            );
        }
    });
});
