import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { until } from "../../../lab/wait";
import { type ClusterLab, untilPrinted } from "../clusterLab";
import { succeeds } from "./hardened";
import { applyObjects, kubectlOk } from "./pods";

// What must not go back in time in a restore. Needs a default cluster, and leaves two suspended Jobs and a user in it.

const NAMESPACE = "carried";
const NODE = "w1";
/** On NODE. Each start of a Job's container appends the Job's name to `starts`. It exits once the file `end` exists. */
const DIRECTORY = "/var/lib/carried";
/** `expired` is deleted with its pod after it has finished, as its TTL would do, so that its kubelet forgets the pod. */
const JOBS = ["expired", "finished"];
const USERS = ["kept", "lost-laptop"];

const kubeconfigOf = (lab: ClusterLab, user: string) => path.join(lab.state, `${user}.conf`);
const inNamespace = (lab: ClusterLab, ...args: readonly string[]) => kubectlOk(lab, "-n", NAMESPACE, ...args);
const starts = async (lab: ClusterLab) =>
    (await lab.on(NODE, `cat ${DIRECTORY}/starts 2>/dev/null; true`)).split("\n").toSorted().join(" ");

/** Adds two users, and starts two Jobs that keep running. */
export async function startBeforeSnapshot(lab: ClusterLab): Promise<void> {
    for (const user of USERS) {
        const text = await succeeds(lab.quorate("users", "add", user, "--role", "view"));
        writeFileSync(kubeconfigOf(lab, user), text, { mode: 0o600 });
        await untilAccess(lab, user, /^allowed$/);
    }
    await lab.on(NODE, `rm -rf ${DIRECTORY} && mkdir -m 777 ${DIRECTORY}`);
    const metadata = { name: NAMESPACE, labels: { "pod-security.kubernetes.io/enforce": "privileged" } };
    await applyObjects(lab, [{ apiVersion: "v1", kind: "Namespace", metadata }]);
    await applyObjects(lab, JOBS.map(job));
    await untilStarts(lab, JOBS);
    await inNamespace(lab, "wait", "--for=condition=Ready", "pods", "--all", "--timeout=120s");
}

/** Revokes one user, and lets the Jobs finish. */
export async function changeAfterSnapshot(lab: ClusterLab): Promise<void> {
    await succeeds(lab.quorate("users", "revoke", "lost-laptop"));
    await untilAccess(lab, "lost-laptop", UNAUTHORIZED);
    await lab.on(NODE, `touch ${DIRECTORY}/end`);
    await inNamespace(lab, "wait", "--for=condition=Complete", "jobs", "--all", "--timeout=120s");
    await inNamespace(lab, "delete", "job", "expired", "--cascade=foreground", "--timeout=120s");
}

/** For the restored cluster. @param output that of the restore */
export function carriedOverCases(lab: ClusterLab, output: () => string): void {
    it("answers 401 to a user who was revoked after the snapshot, and serves the other", async () => {
        await untilAccess(lab, "kept", /^allowed$/);
        // Enough requests to reach every API server.
        for (let request = 0; request < 6; request++) {
            const seen = await access(lab, "lost-laptop");
            assert.match(seen, UNAUTHORIZED, `expected 401 for the revoked user, got: ${seen}\n${output()}`);
        }
        assert.match(output(), /stay revoked: lost-laptop$/m);
    });

    it("suspends and names the Jobs that have finished since the snapshot, and does not run them again", async () => {
        const format =
            'jsonpath={range .items[*]}{.metadata.name}={.status.conditions[?(@.type=="Suspended")].status} {end}';
        const conditions = () => lab.kubectl("-n", NAMESPACE, "get", "jobs", "-o", format);
        await untilPrinted(
            "the Job controller to report both Jobs as suspended",
            120_000,
            conditions,
            /^expired=True finished=True/,
        );
        assert.equal(await inNamespace(lab, "get", "pods", "-o", "name"), "", "a suspended Job has a pod");
        // Once a later pod has run on the node, its kubelet has also seen every restored pod.
        await applyObjects(lab, [job("later")]);
        await untilStarts(lab, ["later"]);
        assert.equal(await starts(lab), "expired finished later", `each Job must have started once\n${output()}`);
        assert.match(output(), /and are suspended: carried\/expired, carried\/finished; /);
    });
}

const UNAUTHORIZED = /Unauthorized|must be logged in/;

/** `allowed`, or kubectl's error. */
async function access(lab: ClusterLab, user: string): Promise<string> {
    const pods = "/api/v1/namespaces/default/pods";
    const { status, stderr } = await lab.kubectl("--kubeconfig", kubeconfigOf(lab, user), "get", "--raw", pods);
    return status === 0 ? "allowed" : stderr;
}

function untilAccess(lab: ClusterLab, user: string, expected: RegExp): Promise<string> {
    return until({
        what: `a request of the user ${user} to match ${expected}`,
        deadlineMs: 60_000,
        intervalMs: 500,
        observe: () => access(lab, user),
        satisfied: (seen) => expected.test(seen),
        describe: String,
    });
}

async function untilStarts(lab: ClusterLab, jobs: readonly string[]): Promise<void> {
    await until({
        what: `the Jobs ${jobs.join(", ")} to append their names to ${DIRECTORY}/starts on ${NODE}`,
        deadlineMs: 180_000,
        intervalMs: 1000,
        observe: () => starts(lab),
        satisfied: (seen) => jobs.every((name) => seen.includes(name)),
        describe: (seen) => `"${seen}"`,
    }).catch(async (error: unknown) => {
        const { stdout } = await lab.kubectl("-n", NAMESPACE, "describe", "jobs,pods");
        throw new Error(`${String(error)}\n${stdout}`, { cause: error });
    });
}

/** The lab's images have no shell, so the pod mounts the host's. */
function job(name: string): object {
    const mounts = Object.entries({ "/usr": "/usr", "/lib": "/usr/lib", "/lib64": "/usr/lib64", "/shared": DIRECTORY });
    const script = `echo ${name} >>/shared/starts && until [ -e /shared/end ]; do /usr/bin/sleep 0.5; done`;
    const container = {
        name: "main",
        image: imageReference("agnhost"),
        command: ["/usr/bin/bash", "-c", script],
        volumeMounts: mounts.map(([mountPath], index) => ({
            name: `v${index}`,
            mountPath,
            readOnly: mountPath !== "/shared",
        })),
    };
    const spec = {
        nodeSelector: { "kubernetes.io/hostname": NODE },
        restartPolicy: "Never",
        containers: [container],
        volumes: mounts.map(([, onHost], index) => ({ name: `v${index}`, hostPath: { path: onHost } })),
    };
    return {
        apiVersion: "batch/v1",
        kind: "Job",
        metadata: { name, namespace: NAMESPACE },
        spec: { template: { spec } },
    };
}
