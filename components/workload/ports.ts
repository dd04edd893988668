import type { types } from "@pulumi/kubernetes";
import type { Unwrap } from "@pulumi/pulumi";
import { z } from "zod";
import { defined } from "../../model/records";
import { repeated } from "../../model/repeated";
import type { Rule } from "../../model/rules";
import { portName, portNumber } from "./fields";
import type { ServiceArgs } from "./kubernetesFields";
import { type Identity, metadataOf, selectorOf } from "./labels";

const portSchema = z
    .strictObject({
        /** Name that probes and Ingresses use for the port, for example `http`; at most 15 characters. */
        name: portName,
        /** Port that the application listens on in its pod. */
        containerPort: portNumber,
        /** Port of the Service; defaults to `containerPort`. */
        servicePort: portNumber.optional(),
        /** Port on every node, if `service.type` is `NodePort` or `LoadBalancer`; by default Kubernetes chooses one. */
        nodePort: portNumber.optional(),
        /** Defaults to TCP. */
        protocol: z.enum(["TCP", "UDP", "SCTP"]).optional(),
        /** The Service port's `appProtocol`, for example `kubernetes.io/h2c` for gRPC without TLS. */
        appProtocol: z.string().min(1).optional(),
    })
    .transform(({ servicePort, ...port }) => ({ ...port, servicePort: servicePort ?? port.containerPort }));

/** A workload's ports. Probes and the Ingress default to the first. */
export const portsSchema = z
    .array(portSchema)
    .min(1, { error: "is empty; write at least one port that the application serves, or omit it for a worker" });
export type Ports = z.output<typeof portsSchema>;

/** Arguments whose ports are undefined for a worker. */
interface WithPorts {
    readonly ports?: Ports | undefined;
}

/** Port names must be unique, and numbers within a protocol. */
export const portsDiffer: Rule<WithPorts> = ({ ports = [] }) => {
    const numbers = ports.map(({ containerPort, servicePort, protocol = "TCP" }) => {
        const suffix = protocol === "TCP" ? "" : `/${protocol}`;
        return { containerPort: `${containerPort}${suffix}`, servicePort: `${servicePort}${suffix}` };
    });
    return [
        ...repeated("ports", ports, "name"),
        ...repeated("ports", numbers, "containerPort"),
        ...repeated("ports", numbers, "servicePort"),
    ];
};

/** The ports of the container. */
export function containerPorts(ports: Ports) {
    return ports.map(({ name, containerPort, protocol }) => ({ name, containerPort, ...(protocol && { protocol }) }));
}

/** The Service that routes to the ready pods; undefined for a worker. */
export function clientService(args: Identity & WithPorts & { readonly service?: Unwrap<ServiceArgs> | undefined }) {
    if (args.ports === undefined) return undefined;
    const { annotations, ...rest } = args.service ?? {};
    const ports = args.ports.map((port) => ({ ...servicePortOf(port), ...defined({ nodePort: port.nodePort }) }));
    return {
        metadata: metadataOf(args, annotations),
        spec: { type: "ClusterIP", ...defined(rest), selector: selectorOf(args.name), ports },
    } satisfies types.input.core.v1.Service;
}

/** A Service's port, which targets the container port of the same name. */
export function servicePortOf({ name, servicePort, protocol, appProtocol }: Ports[number]) {
    return { name, port: servicePort, targetPort: name, ...defined({ protocol, appProtocol }) };
}
