import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { BackgroundProcess } from "./backgroundProcess";
import { healthy } from "./healthy";
import { kubectlOk } from "./pods";
import { bootIds, HOSTS, assertNoLeftovers } from "./traces";

const WRITE_PAUSE_MS = 500;

/** A second failure during a reboot. Needs a healthy cluster, and leaves one. */
export function secondFailureCases(lab: ClusterLab): void {
    async function power(hosts: readonly string[], state: "on" | "off"): Promise<void> {
        const { status, stderr } = await lab.lab("power", hosts.join(), state);
        assert.equal(status, 0, stderr);
    }

    /** Creates ConfigMaps during the work, and asserts that every acknowledged write exists afterwards. */
    async function losesNoWrite(work: () => Promise<void>): Promise<void> {
        const acknowledged: string[] = [];
        let isDone = false;
        const write = async () => {
            while (!isDone) {
                const name = `written-${Date.now()}`;
                const { status } = await lab.kubectl("create", "configmap", name, "--request-timeout=5s");
                if (status === 0) acknowledged.push(`configmap/${name}`);
                await setTimeout(WRITE_PAUSE_MS);
            }
        };
        await Promise.all([write(), work().finally(() => (isDone = true))]);
        const stored = (await kubectlOk(lab, "get", "configmaps", "--output=name")).split("\n");
        assert.ok(acknowledged.length > 0);
        assert.deepEqual(
            acknowledged.filter((name) => !stored.includes(name)),
            [],
        );
        await kubectlOk(lab, "delete", "--wait=false", ...acknowledged);
    }

    /** @param fail injects the second failure while the host is drained, and leaves the host `missing` powered off */
    async function stopsAndResumes(host: string, missing: string, fail: () => Promise<void>): Promise<void> {
        await healthy(lab);
        await losesNoWrite(async () => {
            const run = new BackgroundProcess(
                lab.startQuorate("reboot", "--host", host, "--no-probe", "--drain-timeout", "60s"),
            );
            await run.untilOutput(new RegExp(`${host}: cordon`));
            run.signal("SIGSTOP");
            let before;
            try {
                await fail();
                before = await bootIds(lab, [host]);
            } finally {
                run.signal("SIGCONT");
            }
            assert.notEqual(await run.ended, 0, run.output);
            assert.deepEqual(await bootIds(lab, [host]), before, run.output);
            await untilPrinted("the API", 120_000, () => lab.kubectl("get", "--raw", "/readyz"), /^ok/);
            await power([missing], "on");
            const isReady = ["wait", "nodes", "--all", "--for=condition=Ready", "--timeout=5s"];
            await untilPrinted("all nodes to be Ready", 300_000, () => lab.kubectl(...isReady), /met/);
            const { status, stderr } = await lab.quorate("resume", "--no-probe");
            assert.equal(status, 0, stderr);
            assert.notDeepEqual(await bootIds(lab, [host]), before);
        });
        await healthy(lab);
        await assertNoLeftovers(lab);
    }

    it("stops when another control plane crashes, and resumes", () =>
        stopsAndResumes("cp1", "cp2", () => power(["cp2"], "off")));

    it("stops when another worker loses power, and resumes", () =>
        stopsAndResumes("w1", "w2", () => power(["w2"], "off")));

    it("stops when all hosts lose power and one stays off, and resumes", () =>
        stopsAndResumes("cp1", "cp2", async () => {
            await power(HOSTS, "off");
            // Workers first, and load balancers last.
            for (const prefix of ["w", "cp3", "cp1", "lb"])
                await power(
                    HOSTS.filter((host) => host.startsWith(prefix)),
                    "on",
                );
        }));
}
