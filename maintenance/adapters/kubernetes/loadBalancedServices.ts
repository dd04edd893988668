import type {
    V1Endpoint,
    V1EndpointSlice,
    V1LabelSelector,
    V1Service,
    V1Node,
    V1ObjectMeta,
    V1Pod,
} from "@kubernetes/client-node";
import { EXCLUSION } from "../../ports/nodes";
import type { LoadBalancedService } from "../../ports/services";
import type { ApiCaller } from "./client/apiCaller";
import { readEach } from "../../base/concurrently";
import { freshReads, listPages } from "./client/freshReads";
import { labelTest } from "../../drain/objects/labelSelector";
import { endpointSlices } from "../../drain/objects/endpoints";
import { controllerOf, isReady, serves } from "../../drain/objects/podView";
import { orEmpty } from "../../ports/apiErrors";

const METALLB = "/apis/metallb.io/v1beta1";
const POOL_ANNOTATION = "metallb.io/ip-allocated-from-pool";

/** MetalLB's record of which node announces a Service. Its owner is the speaker pod on that node. */
interface ServiceL2Status {
    readonly metadata?: V1ObjectMeta;
    readonly status?: { readonly node?: string; readonly serviceName?: string; readonly serviceNamespace?: string };
}

interface L2Advertisement {
    readonly spec?: {
        readonly ipAddressPools?: readonly string[];
        readonly ipAddressPoolSelectors?: readonly V1LabelSelector[];
        readonly nodeSelectors?: readonly V1LabelSelector[];
        readonly serviceSelectors?: readonly V1LabelSelector[];
    };
}

/** The objects of MetalLB's layer 2 mode. */
interface Layer2 {
    readonly statuses: readonly ServiceL2Status[];
    readonly advertisements: readonly L2Advertisement[];
    /** The pods in MetalLB's namespace. */
    readonly pods: readonly V1Pod[];
}

/** The Services of type LoadBalancer that have an address. */
export async function loadBalancedServices(api: ApiCaller): Promise<LoadBalancedService[]> {
    const reads = freshReads(api);
    const services = (await orEmpty(reads.list("v1/services"))).filter(
        ({ spec, status }) => spec?.type === "LoadBalancer" && (status?.loadBalancer?.ingress ?? []).length > 0,
    );
    if (services.length === 0) return [];
    const namespaces = services.filter(isLocal).map(({ metadata }) => metadata?.namespace ?? "");
    const [nodes, slices, layer2] = await Promise.all([
        reads.list("v1/nodes"),
        endpointSlices(reads, namespaces),
        readLayer2(api),
    ]);
    const usable = nodes.filter((node) => isReady(node) && node.metadata?.labels?.[EXCLUSION.label] === undefined);
    return services.map((service) => {
        const { namespace, name } = service.metadata ?? {};
        const statuses = layer2.statuses.filter(
            ({ status }) => status?.serviceNamespace === namespace && status?.serviceName === name,
        );
        const endpoints = isLocal(service) ? readyEndpoints(service, slices) : undefined;
        return {
            name: `${namespace}/${name}`,
            announcers: statuses.flatMap(({ status }) => status?.node ?? []),
            eligible: (statuses[0] ? mayAnnounce(usable, service, statuses[0], layer2) : usable)
                .map(({ metadata }) => metadata?.name ?? "")
                .filter((node) => endpoints?.some(({ nodeName }) => nodeName === node) ?? true),
            localPods: endpoints?.flatMap(({ targetRef }) => targetRef?.uid ?? []) ?? [],
        };
    });
}

function isLocal({ spec }: V1Service): boolean {
    return spec?.externalTrafficPolicy === "Local";
}

function readyEndpoints({ metadata: service }: V1Service, slices: readonly V1EndpointSlice[]): V1Endpoint[] {
    return slices
        .filter(({ metadata }) => metadata?.namespace === service?.namespace)
        .filter(({ metadata }) => metadata?.labels?.["kubernetes.io/service-name"] === service?.name)
        .flatMap(({ endpoints }) => endpoints ?? [])
        .filter(({ conditions }) => conditions?.ready !== false);
}

async function readLayer2(api: ApiCaller): Promise<Layer2> {
    const statuses = await orEmpty(listPages<ServiceL2Status>(api, { path: `${METALLB}/servicel2statuses` }));
    const namespaces = [...new Set(statuses.map(({ metadata }) => metadata?.namespace))];
    const [advertisements, pods] = await Promise.all([
        statuses.length === 0 ? [] : orEmpty(listPages<L2Advertisement>(api, { path: `${METALLB}/l2advertisements` })),
        readEach(namespaces, (namespace) => freshReads(api).list("v1/pods", { namespace })),
    ]);
    return { statuses, advertisements, pods: pods.flat() };
}

/** The nodes with a ready speaker that an advertisement of the Service selects. What is unknown rules out no node. */
function mayAnnounce(nodes: readonly V1Node[], service: V1Service, status: ServiceL2Status, layer2: Layer2): V1Node[] {
    const speaker = layer2.pods.find(({ metadata }) => metadata?.uid === status.metadata?.ownerReferences?.[0]?.uid);
    const daemonSet = speaker && controllerOf(speaker)?.uid;
    const speakers = layer2.pods.filter((pod) => controllerOf(pod)?.uid === daemonSet && serves(pod));
    const withSpeaker = new Set(speakers.map(({ spec }) => spec?.nodeName));
    const advertisements = layer2.advertisements.filter((each) => advertises(each, service));
    const isSelected = ({ metadata }: V1Node): boolean =>
        advertisements.length === 0 ||
        advertisements.some(({ spec }) => selects(spec?.nodeSelectors, metadata?.labels));
    return nodes.filter(
        (node) => (daemonSet === undefined || withSpeaker.has(node.metadata?.name)) && isSelected(node),
    );
}

function advertises({ spec = {} }: L2Advertisement, { metadata }: V1Service): boolean {
    const { ipAddressPools = [], ipAddressPoolSelectors = [], serviceSelectors } = spec;
    const pool = metadata?.annotations?.[POOL_ANNOTATION];
    const isByName = pool !== undefined && ipAddressPools.length > 0 && ipAddressPoolSelectors.length === 0;
    return (!isByName || ipAddressPools.includes(pool)) && selects(serviceSelectors, metadata?.labels);
}

function selects(selectors: readonly V1LabelSelector[] = [], labels: Readonly<Record<string, string>> = {}): boolean {
    return selectors.length === 0 || selectors.some((selector) => labelTest(selector)(labels));
}
