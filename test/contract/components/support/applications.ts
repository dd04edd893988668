import assert from "node:assert/strict";
import * as kubernetes from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { HaStatefulWorkload } from "../../../../components/workload/haStatefulWorkload";
import { HaWorkload } from "../../../../components/workload/haWorkload";
import { APPLICATIONS } from "../../../unit/components/workload/sampleApplications";
import { plain } from "./recordedProgram";
import { registrations } from "./registrations";

/** The example's secrets. */
export const SECRETS = { redisPassword: "hunter2hunter2", tlsKey: "the-private-key" };

/** Every sample application, and an HTTPRoute to one. */
function samples(): void {
    const made = Object.entries(APPLICATIONS).map(([name, args]) =>
        args.volumes ? new HaStatefulWorkload(name, args) : new HaWorkload(name, args),
    );
    const { serviceName } = made[Object.keys(APPLICATIONS).indexOf("proxied")];
    new kubernetes.apiextensions.CustomResource("route", {
        apiVersion: "gateway.networking.k8s.io/v1",
        kind: "HTTPRoute",
        metadata: { name: "proxied", namespace: "apps" },
        spec: { parentRefs: [{ name: "public" }], rules: [{ backendRefs: [{ name: serviceName, port: 80 }] }] },
    });
}

/** examples/application, which runs the built package. */
function example(): void {
    const settings = { cluster: "prod", image: "shop:1", host: "shop.example", tlsCertificate: "pem", ...SECRETS };
    pulumi.runtime.setAllConfig(
        Object.fromEntries(Object.entries(settings).map(([key, value]) => [`quorate:${key}`, value])),
    );
    delete require.cache[require.resolve("../../../../examples/application")];
    // eslint-disable-next-line @typescript-eslint/no-require-imports -- The program runs when it is loaded.
    require("../../../../examples/application");
}

/** Answers like the provider, which names an object that has no name, and like a cluster's stack. */
function state({ type, name, inputs }: pulumi.runtime.MockResourceArgs) {
    if (type !== "pulumi:pulumi:StackReference") return { ...inputs, metadata: { name, ...inputs.metadata } };
    return { outputs: { kubeconfig: "{}", inventory: { foundingId: "id" } } };
}

/** The resources of the sample applications and of the worked example. */
export async function applicationResources() {
    const { objects, errors } = await registrations(() => [samples(), example()], { state });
    assert.deepEqual(errors, []);
    return objects;
}

/** Inputs with the value of each secret. */
export const withoutSecretMarks = (inputs: object) => JSON.parse(JSON.stringify(inputs, (_, value) => plain(value)));

/** Those resources as manifests. */
export async function applicationManifests() {
    return (await applicationResources()).map(({ name, inputs }) => {
        const manifest = withoutSecretMarks(inputs);
        return { ...manifest, metadata: { name, ...manifest.metadata } };
    });
}
