import assert from "node:assert/strict";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { applyObjects, kubectlOk } from "../cluster/pods";
import { onEach } from "./hosts";
import type { Operator } from "./operator";

const NAME = "api-client";
/** On the hosts, so that the log of an evicted pod remains. */
const LOGS = `/var/log/${NAME}`;
/** The client has no timeout, so a longer request counts as failed. */
const TIMEOUT_SECONDS = 15;

/** Runs the work while four pods each send a request a second to the Service `kubernetes`, with client-go. None may fail. */
export async function withApiClients({ lab, hosts }: Operator, work: () => Promise<void>): Promise<void> {
    await onEach(lab, hosts, `rm -rf ${LOGS}; mkdir ${LOGS}`);
    await applyObjects(lab, [deployment()]);
    try {
        await kubectlOk(lab, "rollout", "status", `deployment/${NAME}`, "--timeout=180s");
        await work();
    } finally {
        await lab.kubectl("delete", `deployment/${NAME}`);
    }
    const read = await onEach(lab, hosts, `find ${LOGS} -type f -exec cat {} +`);
    const log = Object.values(read).join("\n");
    const starts = log.split(/\] started$/m).map(requestTimes);
    const pauses = starts.flatMap((times) => times.slice(1).map((time, index) => time - times[index]!));
    const [sent, longest] = [starts.flat().length, Math.max(...pauses)];
    const failures = log.match(/^.*error checking.*/gm) ?? [];
    const retries = log.split("authz_header=").length - 1 - sent;
    console.log(`      API clients in pods: ${failures.length} of ${sent} requests failed, ${retries} retries`);
    assert.ok(sent > 100, `only ${sent} requests`);
    assert.deepEqual(failures, []);
    assert.ok(longest < TIMEOUT_SECONDS, `a request took ${longest} s`);
}

/** In seconds. */
function requestTimes(log: string): number[] {
    const lines = log.matchAll(/^I(\d\d)(\d\d) (\S+) .*\] calling /gm);
    return [...lines].map(([, month, day, time]) => Date.parse(`2000-${month}-${day}T${time}Z`) / 1000);
}

function deployment(): object {
    const labels = { app: NAME };
    const container = {
        name: NAME,
        // For its shell, which agnhost's image lacks.
        image: imageReference("kube-proxy"),
        command: ["sh", "-c", "exec /image/agnhost inclusterclient --poll-interval=1 2>>/logs/$HOSTNAME"],
        volumeMounts: ["image", "logs"].map((name) => ({ name, mountPath: `/${name}` })),
    };
    const volumes = [
        { name: "image", image: { reference: imageReference("agnhost") } },
        { name: "logs", hostPath: { path: LOGS } },
    ];
    const template = { metadata: { labels }, spec: { containers: [container], volumes } };
    const spec = { replicas: 4, selector: { matchLabels: labels }, template };
    return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: NAME }, spec };
}
