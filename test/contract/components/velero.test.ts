import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { VeleroBackups, type VeleroBackupsArgs } from "../../../components/workload/veleroBackups";
import { ConfigError } from "../../../model/configError";
import { backupsArgs } from "../../unit/components/workload/sampleArgs";
import { RecordedProgram, isSecret, plain, publicText } from "./support/recordedProgram";

const built = (change: Partial<VeleroBackupsArgs> = {}, preview = false) =>
    RecordedProgram.of(
        (options: pulumi.ComponentResourceOptions) =>
            new VeleroBackups("velero", { ...backupsArgs(), ...change }, options),
        { preview },
    );

const EXPECTED = {
    "velero-account": "kubernetes:core/v1:ServiceAccount",
    "velero-binding": "kubernetes:rbac.authorization.k8s.io/v1:ClusterRoleBinding",
    "velero-credentials": "kubernetes:core/v1:Secret",
    "velero-server": "kubernetes:apps/v1:Deployment",
    "velero-location": "kubernetes:velero.io/v1:BackupStorageLocation",
    "velero-schedule": "kubernetes:velero.io/v1:Schedule",
};

const typesOf = ({ resources }: RecordedProgram) =>
    Object.fromEntries([...resources.values()].map(({ name, type }) => [name, type]));

describe("the resources of VeleroBackups", () => {
    it("are all registered as its children, also in a preview", async () => {
        const program = await built();
        assert.deepEqual(typesOf(program), EXPECTED);
        assert.deepEqual(typesOf(await built({}, true)), EXPECTED);
        for (const { parent } of program.resources.values()) assert.equal(parent, "velero");
        const withVolumes = typesOf(await built({ volumes: true }));
        assert.deepEqual(withVolumes, { ...EXPECTED, "velero-agent": "kubernetes:apps/v1:DaemonSet" });
    });

    it("are created after the server has installed their CRDs, and backups after their store", async () => {
        const program = await built({ volumes: true });
        for (const [first, second] of [
            ["velero-account", "velero-server"],
            ["velero-binding", "velero-server"],
            ["velero-server", "velero-location"],
            ["velero-server", "velero-agent"],
            ["velero-credentials", "velero-location"],
            ["velero-location", "velero-schedule"],
        ] as const) {
            assert.ok(program.inTurn(first, second), `${first} before ${second}`);
        }
    });

    it("replace the server when its arguments change, because Pulumi awaits no update with Recreate", async () => {
        const { options, inputs } = (await built()).get("velero-server");
        assert.equal(options.deleteBeforeReplace, true);
        const watched = (from) =>
            options.replaceOnChanges?.map((path) => path.split(".").reduce((value, key) => value[key], from));
        for (const change of [
            { image: "registry.example/velero:v1.18.9" },
            { pluginImage: "registry.example/plugin:v1.14.9" },
            { env: { https_proxy: "http://p:1" } },
            { resources: { qos: "burstable", requests: { cpu: "1", memory: "1Gi" }, limits: { memory: "2Gi" } } },
        ] as const) {
            assert.notDeepEqual(watched((await built(change)).get("velero-server").inputs), watched(inputs));
        }
    });

    it("have the volumes' password, as a secret, before the server would create its own", async () => {
        for (const volumePassword of ["sesame", pulumi.secret("sesame")]) {
            const program = await built({ volumes: true, volumePassword });
            assert.ok(program.inTurn("velero-password", "velero-server"));
            const { data } = program.get("velero-password").inputs;
            assert.ok(isSecret(data));
            assert.deepEqual(plain(data), { "repository-password": btoa("sesame") });
        }
    });

    it("keep the password that the existing backups need, if the argument changes", async () => {
        const program = await built({ volumePassword: "another" });
        assert.deepEqual(program.get("velero-password").options.ignoreChanges, ["data"]);
    });

    it("never show the store's secret key", async () => {
        const program = await built();
        assert.ok(isSecret(program.get("velero-credentials").inputs["stringData"]));
        const { secretAccessKey } = backupsArgs().store;
        for (const { name, inputs } of program.resources.values()) {
            assert.ok(!publicText(inputs).includes(secretAccessKey), name);
        }
    });

    it("are not registered if the arguments are refused", async () => {
        const program = await RecordedProgram.of((options) =>
            assert.throws(() => new VeleroBackups("velero", { ...backupsArgs(), keepDays: 0 }, options), ConfigError),
        );
        assert.equal(program.resources.size + program.components.length, 0);
    });
});
