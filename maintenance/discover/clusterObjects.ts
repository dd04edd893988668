import { isIP, isIPv4 } from "node:net";
import type { V1ConfigMap, V1Namespace, V1Node, V1Service } from "@kubernetes/client-node";
import { parse } from "yaml";
import { z } from "zod";
import { INVENTORY_RECORD } from "../../model/inventory";
import { orUndefined } from "../ports/apiErrors";
import type { ApiCaller } from "../adapters/kubernetes/client/apiCaller";
import { readJson } from "../adapters/kubernetes/client/apiRequests";
import { listPages } from "../adapters/kubernetes/client/freshReads";
import { nodeManagerOf, NOT_KUBEADM } from "../adapters/kubernetes/nodeManagers";
import { RefusedError } from "../base/errors";

/** A Node, in the terms of a cluster file. */
export interface ListedNode {
    readonly name: string;
    readonly role: "control-plane" | "worker";
    /** Its first IPv4 InternalIP. */
    readonly address: string | undefined;
    readonly bootId: string | undefined;
    /** As in `containerd` or `cri-o`. */
    readonly runtime: string;
}

/** What identifies a cluster. */
export interface ClusterIdentity {
    /** UID of kube-system. */
    readonly id: string;
    readonly nodes: readonly ListedNode[];
}

const text = z.string().optional();
const kubeadmSchema = z.object({
    clusterName: text,
    controlPlaneEndpoint: text,
    networking: z.object({ podSubnet: text, serviceSubnet: text, dnsDomain: text }).optional(),
});

/** What the API says about a cluster that kubeadm has created. */
export interface ClusterObjects extends ClusterIdentity {
    readonly version: string;
    readonly kubeadm: z.output<typeof kubeadmSchema>;
    readonly dnsService: { readonly name: string; readonly address: string } | undefined;
    /** The CA that pods trust, in PEM. */
    readonly rootCa: string | undefined;
}

const SYSTEM = "/api/v1/namespaces/kube-system";

/** The refusal for a cluster that quorate has created. */
export function ownClusterError(): RefusedError {
    return new RefusedError(
        "discover",
        ["quorate created this cluster"],
        "pass --stack NAME or --outputs FILE to each command",
    );
}

/** @throws ApiError, NoAnswerError */
export async function readIdentity(api: ApiCaller): Promise<ClusterIdentity> {
    const [id, nodes] = await Promise.all([readId(api), listPages<V1Node>(api, { path: "/api/v1/nodes" })]);
    return { id, nodes: nodes.map(listed) };
}

/** @throws RefusedError for a cluster of quorate or of an unsupported tool; ApiError, NoAnswerError */
export async function readClusterObjects(api: ApiCaller): Promise<ClusterObjects> {
    const nodes = await listPages<V1Node>(api, { path: "/api/v1/nodes" });
    refuseOtherTools(nodes);
    const configMap = (name: string) => orUndefined(readJson<V1ConfigMap>(api, `${SYSTEM}/configmaps/${name}`));
    const [id, record, config, root, services, { gitVersion }] = await Promise.all([
        readId(api),
        configMap(INVENTORY_RECORD.name),
        configMap("kubeadm-config"),
        configMap("kube-root-ca.crt"),
        listPages<V1Service>(api, { path: `${SYSTEM}/services`, query: { labelSelector: "k8s-app=kube-dns" } }),
        readJson<{ gitVersion: string }>(api, "/version"),
    ]);
    if (record !== undefined) throw ownClusterError();
    const kubeadm = kubeadmSchema.safeParse(parse(config?.data?.["ClusterConfiguration"] ?? "")).data;
    if (kubeadm === undefined)
        throw new RefusedError("discover", ["kube-system has no usable ConfigMap kubeadm-config"], NOT_KUBEADM);
    const dnsServices = services.flatMap(({ metadata, spec }) => {
        const all = [spec?.clusterIP ?? "", ...(spec?.clusterIPs ?? [])].filter((each) => isIP(each));
        const address = all.find((each) => isIPv4(each)) ?? all[0];
        return address === undefined ? [] : [{ name: metadata?.name ?? "", address }];
    });
    // NodeLocal DNSCache adds kube-dns-upstream, with the same label.
    const dnsService = dnsServices.find(({ name }) => ["kube-dns", "coredns"].includes(name)) ?? dnsServices[0];
    return { id, nodes: nodes.map(listed), version: gitVersion, kubeadm, dnsService, rootCa: root?.data?.["ca.crt"] };
}

async function readId(api: ApiCaller): Promise<string> {
    return (await readJson<V1Namespace>(api, SYSTEM)).metadata?.uid ?? "";
}

function listed({ metadata, status }: V1Node): ListedNode {
    const { name = "", labels = {} } = metadata ?? {};
    const roles = ["control-plane", "master"].map((role) => `node-role.kubernetes.io/${role}`);
    return {
        name,
        role: roles.some((role) => role in labels) ? "control-plane" : "worker",
        address: status?.addresses?.find(({ type, address }) => type === "InternalIP" && isIPv4(address))?.address,
        bootId: status?.nodeInfo?.bootID,
        runtime: status?.nodeInfo?.containerRuntimeVersion.split(":")[0] ?? "",
    };
}

function refuseOtherTools(nodes: readonly V1Node[]): void {
    for (const node of nodes) {
        const tool = nodeManagerOf(node);
        if (tool !== undefined)
            throw new RefusedError("discover", [`${tool.name} manages node ${node.metadata?.name}`], tool.next);
    }
}
