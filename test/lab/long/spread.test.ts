import assert from "node:assert/strict";
import { ordinaryObjects } from "../../../lab/cluster/ordinaryApplication";
import { until } from "../../../lab/wait";
import { spreadRules } from "../../../model/spread";
import { applyObjects, kubectlOk, removeNamespaceAfter } from "../cluster/pods";
import { assertNoLeftovers } from "../cluster/traces";
import { describeProfile, suiteCluster } from "../clusterLab";
import { crash } from "../killed";
import { countedText, RATE, ROUTE, underLoad, whileProbing } from "../probing";

/** Has no preStop hook and no PDB. */
const STRICT = { namespace: "spread", name: "strict", host: "strict.lab.test" };
const WORKERS = ["w1", "w2", "w3"];

describeProfile("default", 20 * 60_000, () => {
    const lab = suiteCluster();

    /** The pods of a Deployment on each worker, without those that are terminating. */
    async function counts(namespace, name) {
        const { items } = JSON.parse(await kubectlOk(lab, "-n", namespace, "get", "pods", "-o", "json"));
        const own = items.filter(
            ({ metadata }) =>
                metadata.name === `${name}-${metadata.labels?.["pod-template-hash"]}-${metadata.name.slice(-5)}` &&
                !metadata.deletionTimestamp,
        );
        return WORKERS.map((worker) => own.filter(({ spec }) => spec.nodeName === worker).length);
    }

    async function assertSpread() {
        assert.deepEqual(await counts(STRICT.namespace, STRICT.name), [1, 1, 1]);
        const web = await counts("default", "web");
        assert.ok(Math.min(...web) > 0 && Math.max(...web) - Math.min(...web) <= 1, `web has ${web} pods`);
        await assertNoLeftovers(lab);
    }

    before(async () => {
        const objects = ordinaryObjects(STRICT, { replicas: 3 });
        const { topologySpreadConstraints } = spreadRules(
            { nodes: "required", zones: false },
            { app: STRICT.name },
            [],
        );
        objects[1].spec.template.spec.topologySpreadConstraints = topologySpreadConstraints;
        await applyObjects(lab, objects);
        await kubectlOk(lab, "-n", STRICT.namespace, "rollout", "status", "deployment/strict", "--timeout=120s");
    });
    removeNamespaceAfter(lab, STRICT.namespace);

    it("workers: restores the spread after a reboot of the workers, and fails no request", async () => {
        const load = underLoad(RATE.light, STRICT.host);
        const { status, stdout, stderr } = await lab.quorate("reboot", "--role", "worker", ...ROUTE, ...load);
        assert.equal(status, 0, stderr + stdout);
        const [time] = /restoring the spread took .*/.exec(stderr) ?? assert.fail(stderr);
        console.log(`      ${time}; ${countedText(lab)}`);
        await assertSpread();
    });

    it("killed: leaves nothing behind if quorate is killed while it restores the spread", async () => {
        await whileProbing(lab, "spread-killed", async () => {
            const quorate = lab.startQuorate("reboot", "w3", "--no-probe");
            let output = "";
            for (const stream of [quorate.stdout, quorate.stderr]) stream?.on("data", (data) => (output += data));
            try {
                await until({
                    what: "a pause of kubelet for a move",
                    deadlineMs: 10 * 60_000,
                    intervalMs: 100,
                    observe: () => output,
                    satisfied: (text) => /restore-spread[^]*delaying SIGTERM/.test(text) || quorate.exitCode !== null,
                    describe: (text) => text.slice(-500),
                });
                assert.equal(quorate.exitCode, null, output);
            } finally {
                await crash(quorate);
            }
            const { status, stdout, stderr } = await lab.quorate("resume", "--no-probe");
            assert.equal(status, 0, stderr + stdout);
        });
        await assertSpread();
        // A paused kubelet does not respond. This also waits for the host to end the killed run's pause.
        for (const worker of WORKERS)
            assert.equal(await lab.on(worker, "curl --silent --max-time 30 http://127.0.0.1:10248/healthz"), "ok");
    });
});
