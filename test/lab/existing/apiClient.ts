import assert from "node:assert/strict";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { applyObjects, kubectlOk } from "../cluster/pods";
import { onEach } from "./hosts";
import type { Operator } from "./operator";

const NAME = "api-reader";
/** On the hosts, so that the log of an evicted pod remains. */
const LOGS = `/var/log/${NAME}`;
/** The client has no timeout, so a longer request counts as failed. */
const TIMEOUT_MS = 15_000;

/**
 * Runs the work while four pods each read a ConfigMap twice a second through the Service `kubernetes`, on a persistent connection.
 * None may fail. A stopping API server responds with 429 and Retry-After, which client-go retries. It exempts its health
 * endpoints from that, so they would not measure what a client sees.
 */
export async function withApiClients({ lab, hosts }: Operator, work: () => Promise<void>): Promise<void> {
    await onEach(lab, hosts, `rm -rf ${LOGS}; mkdir ${LOGS}`);
    await kubectlOk(lab, "create", "rolebinding", NAME, "--clusterrole=view", "--serviceaccount=default:default");
    try {
        await applyObjects(lab, [deployment(await lab.on("cp1", "command -v kubectl"))]);
        await kubectlOk(lab, "rollout", "status", `deployment/${NAME}`, "--timeout=180s");
        await work();
    } finally {
        await lab.kubectl("delete", `deployment/${NAME}`, "--cascade=foreground");
        await lab.kubectl("delete", `rolebinding/${NAME}`);
    }
    const read = await onEach(lab, hosts, `find ${LOGS} -type f -exec cat {} +`);
    const log = Object.values(read).join("\n");
    const responses = [...log.matchAll(/^.*"Response".* status="(\d*).* milliseconds=(\d+)/gm)];
    const retries = responses.filter(([, status]) => status === "429").length;
    const failures = responses
        .filter(([, status, ms]) => !["200", "429"].includes(status!) || Number(ms) >= TIMEOUT_MS)
        .map(([line]) => line);
    console.log(`      API clients in pods: ${failures.length} of ${responses.length} failed, ${retries} retries`);
    assert.ok(responses.length > 100, `only ${responses.length} requests`);
    assert.deepEqual(failures, []);
    assert.doesNotMatch(log, /Retry-After.* attempt=[3-9]/);
}

/** One kubectl process gets each object as it arrives on its standard input. */
function deployment(kubectl: string): object {
    const labels = { app: NAME };
    const object = JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "kube-root-ca.crt" } });
    // The padding fills kubectl's read buffer.
    const objects = `while printf '%-4096s' '${object}'; do sleep 0.5; done`;
    const mounts = Object.entries({ "/bin/kubectl": kubectl, "/logs": LOGS });
    const container = {
        name: NAME,
        // This image has a shell.
        image: imageReference("kube-proxy"),
        command: ["sh", "-c", `${objects} | /bin/kubectl get --filename=- --v=6 2>>/logs/$HOSTNAME`],
        resources: { requests: { cpu: "50m" } },
        volumeMounts: mounts.map(([mountPath], index) => ({ name: `host-${index}`, mountPath })),
    };
    const volumes = mounts.map(([, path], index) => ({ name: `host-${index}`, hostPath: { path } }));
    const pod = { containers: [container], volumes, terminationGracePeriodSeconds: 1 };
    const spec = { replicas: 4, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } };
    return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: NAME }, spec };
}
