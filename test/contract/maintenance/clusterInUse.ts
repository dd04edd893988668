import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { healthResults } from "../../../maintenance/adapters/kubernetes/healthResults";
import { openNodeControl } from "../../../maintenance/adapters/kubernetes/nodeControl";
import { openPodControl } from "../../../maintenance/adapters/kubernetes/podControl";
import { openFaultStore } from "../../../maintenance/adapters/kubernetes/runRecords";
import { exitCodeOf } from "../../../maintenance/base/exitCodes";
import { continueRun } from "../../../maintenance/cli/commands/runResume";
import { rebootCluster, renewCerts } from "../../../maintenance/cli/session";
import { Duration } from "../../../model/duration";
import { fakeIo } from "../../fakes/fakeIo";
import { sampleInventory } from "../../fakes/sampleCluster";
import { REBOOT_W1 } from "../../unit/maintenance/actions/reboot/sampleRebootOptions";
import { simCluster } from "../../unit/maintenance/cli/simExecution";
import { random } from "../../unit/maintenance/engine/simulation/random";
import { simPorts } from "../../unit/maintenance/engine/simulation/simPorts";
import { idleWorld } from "../../unit/maintenance/engine/simulation/world";
import { isReady } from "../../unit/maintenance/engine/simulation/worldRules";
import { list, refusal, startRebootApi } from "./rebootApi";
import { freshReads } from "../../../maintenance/adapters/kubernetes/client/freshReads";

export const WORKERS = ["w1", "w2", "w3"];
const HOSTNAME = "kubernetes.io/hostname";
const BUILT_IN = ["Deployment", "StatefulSet", "DaemonSet", "Job"];
const OPTIONS = {
    ...REBOOT_W1,
    host: [],
    role: ["worker"],
    drainTimeout: Duration.seconds(15),
    healthTimeout: Duration.seconds(60),
};

/**
 * The real commands and Kubernetes adapters, on simulated hosts and an API with a scheduler and PDBs. Time passes only
 * while quorate waits. All objects are in the namespace `shop`.
 */
export class ClusterInUse {
    world = idleWorld(sampleInventory());
    pods = [];
    /** Each with `name`, `selects(pod)`, `maxUnavailable` and optionally `disruptedPods`. */
    budgets = [];
    /** Returns the custom resources. */
    resources = () => [];
    /** Runs before each request. */
    operator = () => undefined;
    /** Returns why an eviction is denied. */
    webhook = (_pod, _isDryRun) => undefined;
    /** Returns the response to the creation of a pod. */
    admission = (_pod) => ({ body: {} });
    /** The ConfigMap quorate-faults. */
    faultRecord = undefined;
    /** Each eviction and deletion, with the pods that were not ready then. */
    removed = [];
    nodes = Object.fromEntries(
        ["cp1", "cp2", "cp3", ...WORKERS].map((name) => [
            name,
            { labels: { [HOSTNAME]: name }, annotations: {}, allocatable: { cpu: "4", memory: "8Gi" } },
        ]),
    );

    async start() {
        this.folder = mkdtempSync(join(tmpdir(), "quorate-in-use-"));
        this.server = await startRebootApi((request) => this.answer(request));
        const { api } = this.server;
        this.ports = {
            ...simPorts(this.world, random(1), () => undefined),
            reads: freshReads(api),
            nodes: openNodeControl(api),
            pods: {
                ...openPodControl(api),
                release: async ({ uid }, { dryRun }) => void (dryRun || this.release(uid)),
                takeBack: async ({ uid }) => this.takeBack(uid),
            },
            faultRecord: openFaultStore(api),
            health: { results: () => healthResults(api, this.world.inventory.healthChecks) },
        };
        return this;
    }

    close() {
        rmSync(this.folder, { recursive: true });
        return this.server.close();
    }

    reboot = (options) => this.command((cluster, io) => rebootCluster(cluster, { ...OPTIONS, ...options }, io));
    renew = (options) => this.command((cluster, io) => renewCerts(cluster, { ...OPTIONS, ...options }, io));
    resume = (options) => this.command((cluster, io) => continueRun(cluster, "resume", { ...OPTIONS, ...options }, io));
    boots = () => WORKERS.map((name) => this.world.hosts.get(name).boots);
    isCordoned = (name) => this.world.hosts.get(name).cordonedBy !== undefined;
    isUp = (name) => isReady(this.world, this.world.hosts.get(name));
    isReady = ({ node, readyAt, isBroken }) =>
        node !== undefined && !isBroken && this.isUp(node) && this.world.now >= readyAt;

    /**
     * Adds a pod.
     * @param more optional fields: `pin` ("selector", "volume" or "nodeName"), `isBroken`, `startSeconds`, `spec` and
     * `status`
     */
    add(owner, name, node, more = {}) {
        const pod = { owner, name, node, home: node, uid: name, readyAt: 0, startSeconds: 2, ...more };
        this.pods.push(pod);
        return pod;
    }

    release(uid) {
        const pod = this.pods.find((each) => each.uid === uid);
        this.pods.push({ ...pod, name: `${pod.name}-new`, uid: `${uid}+`, node: undefined });
        pod.isReleased = true;
    }

    takeBack(uid) {
        const pod = this.pods.find((each) => each.uid === uid && each.isReleased);
        if (pod === undefined) return;
        this.pods = this.pods.filter((each) => each.uid !== `${uid}+`);
        pod.isReleased = false;
    }

    /** Replaces a pod by a pending one of the same name, unless it was released. */
    recreate(pod) {
        if (pod.isReleased) return void (this.pods = this.pods.filter((each) => each !== pod));
        Object.assign(pod, { uid: `${pod.uid}+`, node: undefined });
    }

    async command(work) {
        const { io, printed } = fakeIo({
            environment: { XDG_STATE_HOME: this.folder },
            onInterrupt: (stop) => (this.interrupt = stop),
        });
        const cluster = simCluster(this.world, this.ports);
        const recovery = { ...cluster.recovery, clock: this.ports.clock, certificates: this.ports.certificates };
        const code = await work({ ...cluster, recovery }, io).catch((error) => {
            io.stderr.write(error.message);
            return exitCodeOf(error);
        });
        return { code, text: printed().out + printed().err };
    }

    schedule() {
        for (const pod of this.pods.filter(({ node }) => node === undefined)) {
            const isOpen = (name) => pod.pin === "nodeName" || (this.isUp(name) && !this.isCordoned(name));
            pod.node = (pod.pin ? [pod.home] : WORKERS).find(isOpen);
            pod.readyAt = this.world.now + pod.startSeconds * 1000;
        }
    }

    answer({ method, path, query, body }) {
        this.operator();
        this.schedule();
        const [, apiVersion, resource, name] =
            /^\/(?:api\/v1|apis\/([^/]+\/[^/]+))(?:\/namespaces\/[^/]+)?\/?([^/]*)\/?([^/]*)/.exec(path);
        const custom = this.resources().filter((object) => object.apiVersion === apiVersion);
        if (resource === "") {
            const resources = custom.map(({ kind }) => ({ kind, name: "objects", namespaced: true }));
            return custom.length === 0 ? refusal(404, "not found") : { body: { resources } };
        }
        if (resource === "configmaps") return this.configMap(method, body);
        if (method === "POST" && path.endsWith("/pods")) return this.admission(body);
        if (method === "PATCH") this.patchNode(name, body);
        else if (method !== "GET") return this.remove(name, method, body.deleteOptions ?? body);
        const all = resource === "objects" ? custom : this.objects(resource);
        const found = all.find(({ metadata }) => metadata.name === name);
        if (name !== "") return found ? { body: found } : refusal(404, "not found");
        const selectors = [query.get("fieldSelector"), query.get("labelSelector")].filter(Boolean);
        const terms = ({ metadata, spec }) => [
            `spec.nodeName=${spec?.nodeName ?? ""}`,
            `metadata.name=${metadata.name}`,
            `app=${metadata.labels?.app}`,
            ...Object.keys(metadata.labels ?? {}),
        ];
        return list(...all.filter((object) => selectors.every((selector) => terms(object).includes(selector))));
    }

    configMap(method, body) {
        if (method !== "POST" && this.faultRecord === undefined) return refusal(404, "not found");
        if (method !== "GET") this.faultRecord = method === "DELETE" ? undefined : body;
        return { body: this.faultRecord ?? {} };
    }

    patchNode(name, { metadata, spec }) {
        for (const part of ["labels", "annotations"]) {
            const merged = Object.entries({ ...this.nodes[name][part], ...metadata[part] });
            this.nodes[name][part] = Object.fromEntries(merged.filter(([, value]) => value !== null));
        }
        if (spec?.unschedulable !== undefined)
            this.world.hosts.get(name).cordonedBy = spec.unschedulable ? "run" : undefined;
    }

    remove(name, method, { preconditions, dryRun }) {
        const pod = this.pods.find((each) => each.name === name);
        const denial = method === "POST" && this.webhook(pod, dryRun !== undefined);
        if (denial) return refusal(500, `admission webhook "drain.example.org" denied the request: ${denial}`);
        if (pod?.uid !== preconditions.uid) return refusal(404, `pods "${name}" not found`);
        const budget = method === "POST" && this.budgets.find((each) => each.selects(pod) && this.allowed(each) === 0);
        if (budget)
            return refusal(429, "Cannot evict pod", [
                { reason: "DisruptionBudget", message: `The disruption budget ${budget.name} needs more healthy pods` },
            ]);
        if (dryRun) return { body: {} };
        this.removed.push({
            name,
            method,
            down: this.pods.filter((each) => !this.isReady(each)).map((each) => each.name),
        });
        this.recreate(pod);
        return { body: {} };
    }

    allowed({ selects, maxUnavailable, disruptedPods = {} }) {
        const down = this.pods.filter((pod) => selects(pod) && (!this.isReady(pod) || pod.name in disruptedPods));
        const spare = this.pods.filter((pod) => selects(pod) && pod.isReleased);
        return Math.max(0, maxUnavailable + spare.length - down.length);
    }

    objects(resource) {
        if (resource === "nodes") return Object.keys(this.nodes).map((name) => this.nodeObject(name));
        if (resource === "pods") return this.pods.map((pod) => this.podObject(pod));
        if (resource === "persistentvolumes") return this.pods.filter(({ pin }) => pin === "volume").map(localVolume);
        if (resource === "poddisruptionbudgets")
            return this.budgets.map((budget) => ({
                metadata: { namespace: "shop", name: budget.name, ownerReferences: budget.ownerReferences },
                spec: { selector: { matchLabels: { [budget.name]: "true" } } },
                status: {
                    disruptionsAllowed: this.allowed(budget),
                    desiredHealthy: this.pods.filter(budget.selects).length - budget.maxUnavailable,
                    disruptedPods: budget.disruptedPods,
                },
            }));
        const owners = [...new Set(this.pods.map(({ owner }) => owner))];
        return owners
            .filter((owner) => `${owner.split("/")[0].toLowerCase()}s` === resource)
            .map((owner) => {
                const name = owner.split("/")[1];
                const pods = this.pods.filter((pod) => pod.owner === owner && !pod.isReleased);
                const template = {
                    spec: { nodeName: pods[0].pin === "nodeName" ? pods[0].home : undefined, ...selectorOf(pods[0]) },
                };
                return {
                    metadata: { namespace: "shop", name, uid: owner },
                    spec: { replicas: pods.length, selector: { matchLabels: { app: name } }, template },
                    status: { availableReplicas: pods.filter(this.isReady).length },
                };
            });
    }

    nodeObject(name) {
        const { labels, annotations, allocatable } = this.nodes[name];
        const keys = [
            !WORKERS.includes(name) && "node-role.kubernetes.io/control-plane",
            !this.isUp(name) && "node.kubernetes.io/unreachable",
        ];
        return {
            metadata: { name, labels, annotations },
            spec: {
                unschedulable: this.isCordoned(name),
                taints: keys.filter(Boolean).map((key) => ({ key, effect: "NoSchedule" })),
            },
            status: {
                allocatable,
                conditions: readiness(this.isUp(name)),
                nodeInfo: { bootID: String(this.world.hosts.get(name).boots) },
            },
        };
    }

    podObject(pod) {
        const { name, uid, owner, node, pin } = pod;
        const [kind, app] = owner.split("/");
        const apiVersion = BUILT_IN.includes(kind) ? "apps/v1" : "example.org/v1";
        const labels = {
            app,
            ...(!pod.isReleased && { "pod-template-hash": "5d8f7" }),
            ...(pod.isReleased && { "quorate.dev/released": "5d8f7" }),
            ...Object.fromEntries(this.budgets.map((each) => [each.name, String(each.selects(pod))])),
        };
        return {
            metadata: {
                namespace: "shop",
                name,
                uid,
                labels,
                annotations: pod.annotations,
                ownerReferences: [{ apiVersion, kind, name: app, uid: owner, controller: !pod.isReleased }],
            },
            spec: {
                nodeName: node,
                containers: [],
                ...selectorOf(pod),
                ...(pin === "volume" && { volumes: [{ name: "data", persistentVolumeClaim: { claimName: name } }] }),
                ...pod.spec,
            },
            status: { startTime: new Date(0), conditions: readiness(this.isReady(pod)), ...pod.status },
        };
    }
}

function selectorOf({ pin, home }) {
    return pin === "selector" ? { nodeSelector: { [HOSTNAME]: home } } : {};
}

function readiness(isTrue) {
    return [{ type: "Ready", status: isTrue ? "True" : "False", lastTransitionTime: new Date(0) }];
}

function localVolume({ name, home }) {
    const nodeSelectorTerms = [{ matchExpressions: [{ key: HOSTNAME, operator: "In", values: [home] }] }];
    return {
        metadata: { name: `pv-${name}` },
        spec: { claimRef: { namespace: "shop", name }, nodeAffinity: { required: { nodeSelectorTerms } } },
    };
}
