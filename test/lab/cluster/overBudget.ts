import assert from "node:assert/strict";
import { ORDINARY, ordinaryObjects } from "../../../lab/cluster/ordinaryApplication";
import { labNetwork } from "../../../lab/topology";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { RATE, ROUTE, underLoad } from "../probing";
import { BackgroundProcess } from "./backgroundProcess";
import { applyObjects, kubectlOk } from "./pods";
import { journal } from "./runFolders";
import { bootIds, HOSTS, lockHolder, assertNoLeftovers } from "./traces";

const FAILING = { namespace: ORDINARY.namespace, name: "failing", host: "failing.lab.test" };
const IN_NAMESPACE = ["--namespace", FAILING.namespace];
/** A command that removes all endpoints of the Service. */
const BREAK = `kubectl set selector ${IN_NAMESPACE.join(" ")} service ${FAILING.name} app=none`;
/** The time limit for the run to report the failures, which includes the ingress controller's next poll. */
const SHOWN_WITHIN_MS = 15_000;

/**
 * Test cases for a run that exceeds its error budget. They reboot one worker of a healthy default lab, and leave it
 * healthy.
 */
export function overBudgetCases(lab: ClusterLab): void {
    it("shows the failures of an application that fails from the first host on, and starts no second host", async () => {
        const before = await bootIds(lab);
        let run: BackgroundProcess | undefined;
        try {
            await serveUnderSecondName(lab);
            const options = [...ROUTE, ...underLoad(RATE.light, FAILING.host), "--hook-before", BREAK];
            run = new BackgroundProcess(lab.startQuorate("reboot", "--role", "worker", ...options));
            const [, first] = await run.untilOutput(/^(\w+): cordon: /m);
            await run.untilOutput(/elapsed, [1-9]\d* of \d+ requests failed: over the error budget of 0/);
            const hook = journal(lab).findLast((entry) => entry.kind === "phase" && entry.phase === "hook-before")!;
            const shownAfter = Date.now() - Date.parse(hook.time);
            console.log(`      the failures were shown after ${shownAfter} ms at most`);
            assert.ok(shownAfter < SHOWN_WITHIN_MS, run.output);

            assert.equal(await run.ended, 4, run.output);
            assert.match(run.output, /so no further host starts; nothing is left half done; not rebooted: w\d, w\d\n/);
            assert.match(
                run.output,
                /^Application: [1-9]\d* of \d+ requests failed.*\nServices: [^]*\nMeasured the .*budget/m,
            );

            const [, advice] = /to end the run here, run `quorate ([^`]+)`/.exec(run.output)!;
            const aborted = await lab.quorate(...advice.split(" "));
            assert.equal(aborted.status, 0, aborted.stderr);

            const entries = journal(lab);
            assert.equal(entries.at(-1)!.outcome, "aborted");
            assert.deepEqual([...new Set(entries.flatMap(({ host }) => host ?? []))], [first]);
            const after = await bootIds(lab);
            const rebooted = HOSTS.filter((host) => before.get(host) !== after.get(host));
            assert.deepEqual(rebooted, [first]);
            assert.equal(await lockHolder(lab), "");
            await assertNoLeftovers(lab);
        } finally {
            run?.signal("SIGTERM");
            await run?.ended;
            await kubectlOk(lab, ...IN_NAMESPACE, "delete", "service,ingress", FAILING.name, "--ignore-not-found");
        }
    });
}

/** Adds a Service and an Ingress for the pods of the ordinary application, and waits until every ingress host serves them. */
async function serveUnderSecondName(lab: ClusterLab): Promise<void> {
    const [, , service, ingress] = ordinaryObjects(FAILING);
    await applyObjects(lab, [{ ...service, spec: { ...service.spec, selector: { app: ORDINARY.name } } }, ingress]);
    const curl = ["curl", "--silent", "--noproxy", "*", "--max-time", "5", "--output", "/dev/null"];
    const headers = ["--header", `Host: ${FAILING.host}`, "--header", "Connection: close"];
    const url = `http://${labNetwork.virtualAddress}/hostname?[1-12]`;
    const statuses = () => lab.program(...curl, ...headers, "--write-out", "%{http_code} ", url);
    await untilPrinted("the route to be served", 60_000, statuses, /^(200 ?){12}$/);
}
