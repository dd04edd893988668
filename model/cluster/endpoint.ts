import { z } from "zod";
import { addressSchema } from "../address";
import { atLeast, atMost, durationWithDefault, inStepsOf, positiveDurationWithDefault } from "../duration";
import {
    certificateNameSchema,
    endpointNameSchema,
    httpPathSchema,
    nameSchema,
    portSchema,
    programSchema,
} from "../fields";

const checkSchema = z.strictObject({
    /** HAProxy rechecks after a tenth of the interval, and counts whole milliseconds; hence the minimum of 10 ms. */
    interval: durationWithDefault("1s")
        .check(atLeast("10ms"))
        .meta({ description: "Interval between health checks of a server; `10ms` or more.", later: "yes" }),
    timeout: positiveDurationWithDefault("1s").meta({
        description: "Timeout of a health check. Below 1s, busy servers are taken out of rotation.",
        later: "yes",
    }),
    fall: z
        .number()
        .int()
        .min(1)
        .default(2)
        .meta({ description: "Failed checks before a server is taken out of rotation.", later: "yes" }),
    rise: z
        .number()
        .int()
        .min(1)
        .default(2)
        .meta({ description: "Successful checks before a server returns to rotation.", later: "yes" }),
});

const ingressSchema = z.strictObject({
    name: nameSchema.meta({ description: "Name of the frontend and its backend.", later: "yes" }),
    port: portSchema.meta({ description: "Port on the virtual IP (VIP).", later: "yes" }),
    targetPort: portSchema.optional().meta({
        description: "Port on the ingress hosts; defaults to `port`. Must not be a port that Kubernetes uses there.",
        later: "yes",
    }),
    protocol: z
        .enum(["http", "tcp"])
        .default("tcp")
        .meta({
            description:
                "`http`: HAProxy parses requests, and retries a GET, HEAD or OPTIONS on another ingress host if " +
                "the ingress controller is unreachable or closes the connection without a response. `tcp`: bytes " +
                "are forwarded unchanged, for TLS that terminates at the ingress controller.",
            later: "yes",
        }),
    checkPath: httpPathSchema.optional().meta({
        description:
            "HTTP path that returns 200 while the ingress controller can serve. If omitted, the health check " +
            "is a TCP connection.",
        later: "yes",
    }),
    proxyProtocol: z
        .boolean()
        .optional()
        .meta({
            description:
                "Sends the client's address to the ingress controller with version 1 of the PROXY protocol, also in " +
                "health checks. The controller must accept it first. Not for `http` ports of Pound. With `external`, " +
                "it declares that your load balancer sends it.",
            later: "yes",
        }),
    /** nginx's default. */
    responseTimeout: positiveDurationWithDefault("60s").meta({
        description: "`http`: timeout for a response.",
        later: "yes",
    }),
});

export const endpointSchema = z.strictObject({
    kind: z
        .enum(["haproxy", "pound", "external"])
        .default("haproxy")
        .meta({
            description:
                "`haproxy`: HAProxy on the hosts with role `load-balancer`. `pound`: Pound on the same hosts; it " +
                "terminates TLS for the API and balances HTTP for the ingress controller. `external`: an " +
                "existing external load balancer that forwards to port 6443 of the control planes.",
            later: "refused",
        }),
    placement: z
        .enum(["own-hosts", "control-planes"])
        .default("own-hosts")
        .meta({
            description:
                "Where the load balancers run; only with `haproxy`. `own-hosts`: on the hosts with role " +
                "`load-balancer`. `control-planes`: on the control planes, so that three machines are a complete " +
                "cluster; `port` and the `ingress` ports must then be unused on those hosts.",
            later: "refused",
        }),
    balancerHook: programSchema.optional().meta({
        description:
            "Only with `external`: an executable on the machine where `quorate` runs, which drains and " +
            "enables servers on your load balancer.",
        later: "yes",
    }),
    address: addressSchema.meta({
        description:
            "Address that clients connect to: an unused address inside `network.hosts`, which becomes the " +
            "virtual IP (VIP), or the address of the external load balancer.",
        later: "refused",
    }),
    /** Only for external clients. Hosts always connect to `address`. */
    name: endpointNameSchema.optional().meta({
        description:
            "DNS name for the address, such as `k8s.example.org`. It is added to the certificates and used " +
            "in the stack's kubeconfig. You create the DNS record. Hosts connect to the address, so the " +
            "cluster does not depend on DNS.",
        later: "yes",
    }),
    port: portSchema.default(6443).meta({
        description:
            "Port of the Kubernetes API on the endpoint. Must not be `8404` (HAProxy's status port) or `ssh.port`.",
        later: "refused",
    }),
    virtualRouterId: z.number().int().min(1).max(255).default(51).meta({
        description: "VRRP router ID, 1 to 255, unique in the hosts' network.",
        later: "once",
    }),
    /**
     * VRRP counts in hundredths of a second (RFC 9568, 5.2.7). The maximum exists because
     * steps/loadBalancer/loadBalancer.sh waits only 60 s for the VIP.
     */
    advertInterval: positiveDurationWithDefault("500ms")
        .check(atMost("10s"), inStepsOf("10ms"))
        .meta({
            description:
                "Interval between VRRP advertisements; the VIP fails over after three to four intervals. From " +
                "`10ms` to `10s`, in steps of `10ms`.",
            later: "yes",
        }),
    allowSingleLoadBalancer: z.boolean().default(false).meta({
        description: "Allows a single load balancer, which is a single point of failure.",
        later: "yes",
    }),
    localBalancer: z
        .boolean()
        .default(false)
        .meta({
            description:
                "Runs a node-local load balancer on every node. kubelet, kube-proxy and flannel connect through " +
                "it, so nodes stay Ready while all other load balancers are down. Users still connect to " +
                "`address`.",
            later: "yes",
        }),
    localBalancerPort: portSchema.default(7443).meta({
        description:
            "Only with `localBalancer`: its port on 127.0.0.1 of every node. Must not be a port that Kubernetes " +
            "uses there.",
        later: "refused",
    }),
    apiCheck: checkSchema.prefault({}),
    connectTimeout: positiveDurationWithDefault("1s").meta({
        description: "Timeout for connecting to a server.",
        later: "yes",
    }),
    /** Longer than client-go's 45 s ping (TRAPS 22). */
    streamTimeout: positiveDurationWithDefault("1h").meta({
        description:
            "Idle timeout for watches and `kubectl exec`; `45s` or more, or clients mistake a healthy " +
            "connection for a dead one.",
        later: "yes",
    }),
    ingress: z
        .array(ingressSchema)
        .prefault([
            { name: "ingress-http", port: 80, protocol: "http" },
            { name: "ingress-https", port: 443, protocol: "tcp" },
        ])
        .meta({
            description:
                "Ports forwarded to the ingress controller; by default 80 as `http` and 443 as `tcp`. Use `[]` " +
                "for none.",
            later: "yes",
        }),
    ingressHosts: z
        .array(nameSchema)
        .default([])
        .meta({
            description:
                "Names of the nodes that run the ingress controller, labelled `node-role.kubernetes.io/ingress`; " +
                "the control planes if empty. To move the controller, list both the old and the new hosts for " +
                "one `pulumi up`.",
            later: "yes",
        }),
    certificateNames: z.array(certificateNameSchema).default([]).meta({
        description: "Additional names or addresses (SANs) for the API server certificates, without scheme or port.",
        later: "yes",
    }),
});
