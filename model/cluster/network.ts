import { z } from "zod";
import { cidrSchema, cidrWithDefault } from "../address";
import { domainSchema, urlLike } from "../fields";

export const networkSchema = z.strictObject({
    hosts: cidrSchema.meta({
        description: "The network of the hosts and the virtual IP (VIP).",
        later: "once",
    }),
    additionalHosts: z
        .array(cidrSchema)
        .optional()
        .meta({
            description:
                "Other networks that contain hosts, such as one for each rack. The hosts that can have the VIP " +
                "stay in `network.hosts`. Nodes in several networks need `network.mode: vxlan`.",
            later: "yes",
        }),
    pods: cidrWithDefault("10.244.0.0/16").meta({
        description: "Pod network. Each node is allocated a /24 from it.",
        later: "refused",
    }),
    services: cidrWithDefault("10.96.0.0/12").meta({
        description: "Service network. CoreDNS uses the tenth address, so the smallest size is a /28.",
        later: "refused",
    }),
    domain: domainSchema.default("cluster.local").meta({
        description: "Cluster domain, for the DNS names of Services.",
        later: "refused",
    }),
    mode: z
        .enum(["host-gw", "vxlan", "none"], {
            error: "is not a mode; write one of host-gw, vxlan, none. Use none to install your own CNI plugin",
        })
        .default("host-gw")
        .meta({
            description:
                "`host-gw` within one layer-2 network, otherwise `vxlan`. Use `none` to install your own CNI " +
                "plugin; `pulumi up` then does not wait for nodes to be Ready.",
            later: "refused",
        }),
});

const proxyUrlSchema = urlLike(/^https?:\/\/[A-Za-z0-9][A-Za-z0-9.-]*(:\d{1,5})?\/?$/, ({ input }) =>
    // Without the value: it may hold a password.
    String(input).includes("@")
        ? "contains a user or password, which would be visible in previews and on hosts; configure the proxy " +
          "to allow hosts by address"
        : "is not a proxy URL; write for example http://proxy.example:3128",
);

/** The site's HTTP proxy, for downloads of artifacts, packages and images. */
export const proxySchema = z.strictObject({
    http: proxyUrlSchema.optional().meta({
        description: "Proxy for `http:` URLs, such as `http://proxy.example:3128`.",
        later: "yes",
    }),
    https: proxyUrlSchema.optional().meta({
        description: "Proxy for `https:` URLs, which are nearly all requests.",
        later: "yes",
    }),
    none: z
        .array(
            z.string().regex(/^\.?[A-Za-z0-9][A-Za-z0-9.:/-]*$/, {
                error: ({ input }) =>
                    `${JSON.stringify(input)} is not a name, .domain, address or network; write for example ` +
                    ".plant.example",
            }),
        )
        .default([])
        .meta({
            description:
                "Additional destinations that bypass the proxy (`NO_PROXY`): names, domains such as " +
                "`.plant.example`, addresses and networks. Hosts, pods, Services and the endpoint always " +
                "bypass it.",
            later: "yes",
        }),
});

/** Whether the operator's CNI plugin provides the pod network, in a configuration or an inventory. */
export function hasOwnCni({ network }: { readonly network: { readonly mode: string } }): boolean {
    return network.mode === "none";
}
