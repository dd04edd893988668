import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { stringify } from "yaml";
import { ensureCertificate, labCaPath } from "../../../lab/cluster/tls";
import { probeOptions } from "../../../lab/cluster/workloadsConfig";
import { labNetwork } from "../../../lab/topology";
import { applyObjects, kubectlOk } from "../cluster/pods";
import { bootIds } from "../cluster/traces";
import { type ClusterLab, pulumiWords, untilPrinted } from "../clusterLab";
import { PATIENT_RUN, whileProbing } from "../probing";
import { EXAMPLE_IMAGE, ensureExampleImage } from "./image";

const WORKERS = ["w1", "w2", "w3"];
const HOST = "shop.lab.test";
const VIP = labNetwork.virtualAddress;
const PASSWORD = 'a "password" for the lab';
const NEXT_IMAGE = EXAMPLE_IMAGE.reference.replace(/:1$/, ":2");
const DATA = "/var/lib/example-redis";
/** Requests a second. Each one runs Python and Redis on the cores that also boot a host. */
const RATE = 10;

/** The lab has no StorageClass, so Redis gets a local volume on each of two workers. */
function localVolume(host: string) {
    const onHost = { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [host] }] };
    return {
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: { name: `example-${host}`, labels: { example: "redis" } },
        spec: {
            capacity: { storage: "1Gi" },
            accessModes: ["ReadWriteOnce"],
            local: { path: DATA },
            nodeAffinity: { required: { nodeSelectorTerms: [onHost] } },
        },
    };
}

/** examples/application, deployed with Pulumi. Every request to its web part reads from Redis. */
export function exampleApplicationCases(lab: ClusterLab): void {
    const configFile = () => path.join(lab.state, "Pulumi.application.yaml");

    async function pulumi(command: string[], ...values: string[]): Promise<string> {
        const words = [...pulumiWords(`${lab.stack}-example`, command), "--cwd", __dirname, ...values];
        const { status, stdout, stderr } = await lab.program(...words);
        assert.equal(status, 0, stderr + stdout);
        return stdout;
    }
    const configured = (...command: string[]) => pulumi(command, "--config-file", configFile());
    const up = (image: string) =>
        configured("up", "--yes", "--skip-preview", `--config=image=${image}`, `--config=redisImage=${image}`);

    const page = () =>
        lab.program("curl", "-sSf", "-m5", "--cacert", labCaPath(), "--connect-to", `::${VIP}:`, `https://${HOST}/`);

    /** The migration has run, and the worker's counter is still rising. @returns the counter */
    async function assertWorks(): Promise<number> {
        const { stdout } = await untilPrinted("the example's page", 60_000, page, /"jobs"/);
        const { schema, jobs } = JSON.parse(stdout);
        assert.equal(schema, "1");
        await untilPrinted("the worker's next job", 60_000, page, new RegExp(`"jobs": "(?!${jobs}")`));
        return Number(jobs);
    }

    before(async () => {
        const archive = await ensureExampleImage();
        const prepare = `mkdir -p ${DATA}; ctr -n k8s.io images tag --force ${EXAMPLE_IMAGE.reference} ${NEXT_IMAGE}`;
        await Promise.all(WORKERS.map((host) => lab.importImage(host, archive).then(() => lab.on(host, prepare))));
        await applyObjects(lab, WORKERS.slice(0, 2).map(localVolume));
        const { "tls.crt": tlsCertificate, "tls.key": tlsKey } = await ensureCertificate();
        const settings = { cluster: `organization/quorate/${lab.stack}`, host: HOST, tlsCertificate, tlsKey };
        const config = Object.entries({ ...settings, redisPassword: PASSWORD });
        const text = stringify({
            config: Object.fromEntries(config.map(([key, value]) => [`application:${key}`, value])),
        });
        writeFileSync(configFile(), text, { mode: 0o600 });
        await pulumi(["stack", "select", "--create"]);
        await up(EXAMPLE_IMAGE.reference);
    });

    after(async () => {
        await configured("destroy", "--yes", "--skip-preview");
        await pulumi(["stack", "rm", "--yes"]);
        await kubectlOk(lab, "delete", "persistentvolumes", "--selector=example=redis");
        for (const host of WORKERS) await lab.on(host, `rm -rf ${DATA}`);
    });

    it("serves over TLS, keeps its password out of the state, and previews no change", async () => {
        await assertWorks();
        assert.doesNotMatch(await pulumi(["stack", "export"]), /for the lab|PRIVATE KEY/);
        await configured("preview", "--expect-no-changes");
    });

    it("fails no request while all workers reboot, and keeps its data", async () => {
        const [jobs, before] = [await assertWorks(), await bootIds(lab, WORKERS)];
        // This case is about the application. On a busy machine, requests to the API time out without any disruption.
        const budget = ["--budget-failed", "100000", "--budget-outage", "10m"];
        const load = [...probeOptions(RATE, HOST, "https"), ...PATIENT_RUN, ...budget];
        const { status, stdout, stderr } = await lab.quorate("reboot", ...WORKERS, ...load);
        assert.equal(status, 0, stderr + stdout);
        console.log(stdout.trim().replace(/^/gm, "      "));
        assert.match(stdout, /^Application: 0 of \d{4,} requests failed/m);
        const after = await bootIds(lab, WORKERS);
        for (const host of WORKERS) assert.notEqual(after.get(host), before.get(host), host);
        assert.ok((await assertWorks()) > jobs);
    });

    it("fails no request in a rollout of all its parts", async () => {
        const target = ["--ingress-url", `https://${VIP}/`, "--ingress-host-header", HOST, "--ca-file", labCaPath()];
        await whileProbing(lab, "rollout", async () => void (await up(NEXT_IMAGE)), [...target, `--rate=${RATE}`]);
        const images = () => lab.kubectl("get", "pods", "-n", "shop", "-o", "jsonpath={..spec.containers[*].image}");
        await untilPrinted("only new pods", 60_000, images, new RegExp(`^(${NEXT_IMAGE} ?){7}$`));
        await assertWorks();
    });
}
