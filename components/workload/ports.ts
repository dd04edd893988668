import type { types } from "@pulumi/kubernetes";
import { z } from "zod";
import { repeated } from "../../model/repeated";
import { requiredBecause, portName, portNumber } from "./fields";
import { type Identity, metadataOf, selectorOf } from "./labels";
import type { Rule } from "./rules";

const portSchema = z
    .strictObject({
        /** Name that probes and Ingresses use for the port, for example `http`; at most 15 characters. */
        name: portName,
        /** Port that the application listens on in its pod. */
        containerPort: portNumber,
        /** Port of the Service; defaults to `containerPort`. */
        servicePort: portNumber.optional(),
    })
    .transform(({ servicePort, ...port }) => ({ ...port, servicePort: servicePort ?? port.containerPort }));

/** A workload's ports. Probes and the Ingress default to the first. */
export const portsSchema = z
    .array(portSchema, { error: requiredBecause("write at least one port that the application serves") })
    .min(1, { error: "is empty; write at least one port that the application serves" });
export type Ports = z.output<typeof portsSchema>;

/** Port names and numbers must be unique. */
export const portsDiffer: Rule<{ readonly ports: Ports }> = ({ ports }) => [
    ...repeated("ports", ports, "name"),
    ...repeated("ports", ports, "containerPort"),
    ...repeated("ports", ports, "servicePort"),
];

/** The ports of the container. */
export function containerPorts(ports: Ports) {
    return ports.map(({ name, containerPort }) => ({ name, containerPort }));
}

/** The Service that routes to the ready pods. */
export function clientService(args: Identity & { readonly ports: Ports }) {
    return {
        metadata: metadataOf(args),
        spec: { type: "ClusterIP", selector: selectorOf(args.name), ports: servicePorts(args.ports) },
    } satisfies types.input.core.v1.Service;
}

/** A Service's ports, each targeting the container port of the same name. */
export function servicePorts(ports: Ports) {
    return ports.map(({ name, servicePort }) => ({ name, port: servicePort, targetPort: name }));
}
