import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PropertyMap, secret } from "../../../lab/engine/protocol/values";
import { FakeApiServer, StoredObject } from "./fakeApiServer";
import { FakeEngine } from "./fakeEngine";
import { PluginProcess, pluginCommand } from "./pluginProcess";

/** URN of a resource of the kubernetes package. */
export function urnOf(type: string, name: string): string {
    return `urn:pulumi:contract::quorate::kubernetes:${type}::${name}`;
}

/** The Pulumi resource type of a ConfigMap. */
export const configMap = "core/v1:ConfigMap";
/** The Pulumi resource type of a Deployment. */
export const deployment = "apps/v1:Deployment";

/** Inputs of a Deployment with two replicas. */
export function deploymentOf(name: string, changes: PropertyMap = {}, annotations: PropertyMap = {}): PropertyMap {
    const labels = { app: name };
    const container = { name: "web", image: "web:1", resources: { limits: { cpu: "1000m" } } };
    const template = { metadata: { labels }, spec: { containers: [container] } };
    return {
        metadata: { name, annotations },
        spec: { replicas: 2, selector: { matchLabels: labels }, template, ...changes },
    };
}

/** Writes what the Deployment controller does when `ready` replicas are available, by default all. Ignores other kinds. */
export function rollOut(server: FakeApiServer, object: StoredObject, ready?: number): void {
    const { apiVersion, kind, metadata } = object;
    if (kind !== "Deployment") return;
    const { name, namespace = "default", uid, generation } = metadata;
    const replicas = Number((object["spec"] as PropertyMap)["replicas"]);
    const available = ready ?? replicas;
    const annotations = { "deployment.kubernetes.io/revision": String(generation) };
    const ownerReferences = [{ apiVersion, kind, name, uid }];
    server.put({
        apiVersion,
        kind: "ReplicaSet",
        metadata: {
            name: `${name}-${generation}`,
            namespace,
            uid: `${uid}-${generation}`,
            annotations,
            ownerReferences,
        },
        spec: { replicas },
        status: { readyReplicas: available },
    });
    const done = available === replicas;
    const conditions = [
        { type: "Available", status: done ? "True" : "False" },
        { type: "Progressing", status: "True", reason: done ? "NewReplicaSetAvailable" : "ReplicaSetUpdated" },
    ];
    const counts = { replicas, updatedReplicas: replicas, availableReplicas: available };
    metadata["annotations"] = { ...(metadata["annotations"] as object | undefined), ...annotations };
    object["status"] = { observedGeneration: generation, conditions, ...counts };
}

/** Adds `apiVersion` and `kind`, as the SDK's resource classes do. */
export function withType(urn: string, inputs: PropertyMap): PropertyMap {
    const [, apiVersion = "", kind] = urn.split("::")[2]?.split(":") ?? [];
    return { apiVersion: apiVersion.replace(/^core\//, ""), kind, ...inputs };
}

/** A Kubernetes provider plugin with a fake engine and API server, shared by a whole suite. */
class KubernetesSuite {
    readonly engine = new FakeEngine();
    readonly server = new FakeApiServer();
    plugin!: PluginProcess;
    private directory = "";

    async start(): Promise<void> {
        this.directory = await mkdtemp(join(tmpdir(), "quorate-kubernetes-"));
        await this.engine.start();
        await this.server.start();
        this.plugin = await this.startPlugin();
    }

    /** Starts one more plugin process with other settings; the caller stops it. */
    startPlugin(config: PropertyMap = {}): Promise<PluginProcess> {
        return PluginProcess.start(pluginCommand("QUORATE_KUBERNETES_PLUGIN", "kubernetes"), {
            engine: this.engine.address,
            cwd: this.directory,
            // The real plugin leaves a copy of the kubeconfig in TMPDIR.
            env: { KUBECONFIG: join(this.directory, "none"), TMPDIR: this.directory },
            config: { kubeconfig: secret(this.server.kubeconfig), ...config },
        });
    }

    /** Clears the state that earlier tests have left. */
    reset(): void {
        this.server.onWrite = () => undefined;
        this.server.requests.length = 0;
    }

    /** Calls the plugin's Check, and returns the validated inputs. @throws if Check reports a failure */
    readonly checked = async (urn: string, inputs: PropertyMap, olds: PropertyMap = {}): Promise<PropertyMap> => {
        const result = await this.plugin.check(urn, withType(urn, inputs), olds);
        if (result.failures.length > 0) throw new Error(JSON.stringify(result.failures));
        return result.inputs;
    };

    /** For `server.onWrite`: completes a Deployment's rollout. */
    readonly rolledOut = (object: StoredObject): void => rollOut(this.server, object);

    /** Checks and creates a resource. */
    readonly create = async (urn: string, inputs: PropertyMap) => {
        const checkedInputs = await this.checked(urn, inputs);
        return { inputs: checkedInputs, ...(await this.plugin.create(urn, checkedInputs)) };
    };

    async stop(): Promise<void> {
        await this.plugin?.stop();
        await this.server.stop();
        this.engine.stop();
        await rm(this.directory, { recursive: true, force: true });
    }
}

/** A kubernetes plugin for the tests of a suite. Each test starts with no recorded request and no controller. */
export function kubernetesSuite(): KubernetesSuite {
    const suite = new KubernetesSuite();
    before(function () {
        this.timeout(0);
        return suite.start();
    });
    beforeEach(() => suite.reset());
    after(() => suite.stop());
    return suite;
}
