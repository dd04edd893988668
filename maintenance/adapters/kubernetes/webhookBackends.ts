import type { V1CustomResourceDefinition, V1ValidatingWebhookConfiguration } from "@kubernetes/client-node";
import type { ApiCaller } from "./client/apiCaller";
import { readEach } from "../../base/concurrently";
import { parseLean } from "./client/leanJson";
import { freshReads, listPages } from "./client/freshReads";
import { listedIn } from "./client/apiRequests";
import type { ClusterReads } from "../../ports/clusterReads";
import { slicesOf } from "../../drain/objects/endpoints";

interface ServiceName {
    readonly namespace: string;
    readonly name: string;
}

/** A webhook that calls a Service, and whose failure fails the request. */
interface Webhook {
    readonly title: string;
    readonly service: ServiceName;
    /** What to do if the backend cannot be restored. */
    readonly alternative: string;
    /** The API groups that an admission webhook matches. */
    readonly groups?: readonly string[];
}

const ADMISSION_KINDS = ["ValidatingWebhookConfiguration", "MutatingWebhookConfiguration"];
const CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

/**
 * One finding for each admission webhook with `failurePolicy: Fail`, and each conversion webhook, whose Service is
 * missing or has no ready endpoint. URLs and ExternalName Services are not checked.
 * @throws ApiError, NoAnswerError
 */
export async function webhooksWithoutBackend(api: ApiCaller): Promise<string[]> {
    const admission = await failClosedWebhooks(api);
    const webhooks = [...admission, ...(await listPages<Webhook>(api, { path: CRDS }, parseConversions))];
    const nameOf = ({ namespace, name }: ServiceName) => `${namespace}/${name}`;
    const services = new Map(webhooks.map(({ service }) => [nameOf(service), service]));
    const problems = new Map(
        await readEach(
            [...services],
            async ([name, service]) => [name, await problemOf(freshReads(api), service)] as const,
        ),
    );
    return webhooks.flatMap(({ title, service, alternative }) => {
        const problem = problems.get(nameOf(service));
        if (problem === undefined) return [];
        return `${title} fails every request that needs it, because Service ${nameOf(service)} ${problem}: restore its backend, ${alternative}`;
    });
}

/** The admission webhooks with `failurePolicy: Fail` that call a Service. @throws ApiError, NoAnswerError */
export async function failClosedWebhooks(api: ApiCaller): Promise<Webhook[]> {
    return (await readEach(ADMISSION_KINDS, (kind) => admissionWebhooks(api, kind))).flat();
}

async function admissionWebhooks(api: ApiCaller, kind: string): Promise<readonly Webhook[]> {
    const path = `/apis/admissionregistration.k8s.io/v1/${kind.toLowerCase()}s`;
    const alternative = "set failurePolicy: Ignore, or delete the webhook if it is obsolete";
    return (await listPages<V1ValidatingWebhookConfiguration>(api, { path })).flatMap(({ metadata, webhooks = [] }) =>
        webhooks.flatMap(({ name, failurePolicy, rules = [], clientConfig: { service } }) =>
            service === undefined || failurePolicy === "Ignore"
                ? []
                : {
                      title: `webhook ${name} of ${kind} ${metadata?.name}`,
                      service,
                      alternative,
                      groups: rules.flatMap(({ apiGroups = [] }) => apiGroups),
                  },
        ),
    );
}

/** Reduces a page of CRDs to its conversion webhooks, so that the large schemas do not accumulate. */
function parseConversions(body: Buffer): object {
    const page = parseLean(body) as object;
    const items = listedIn<V1CustomResourceDefinition>(page, CRDS).flatMap(({ metadata, spec }): Webhook[] => {
        const service = spec.conversion?.webhook?.clientConfig?.service;
        const title = `the conversion webhook of CustomResourceDefinition ${metadata?.name}`;
        const alternative = "or delete the CustomResourceDefinition if it and all its objects are obsolete";
        return service === undefined ? [] : [{ title, service, alternative }];
    });
    return { ...page, items };
}

async function problemOf(reads: ClusterReads, { namespace, name }: ServiceName): Promise<string | undefined> {
    const service = await reads.read("v1/services", name, namespace);
    if (service === undefined) return "does not exist";
    if (service.spec?.type === "ExternalName") return undefined;
    const slices = await slicesOf(reads, namespace, name);
    // An empty slice has `endpoints: null`, and an unset condition means ready.
    const isReady = slices.some(({ endpoints }) => endpoints?.some(({ conditions }) => conditions?.ready !== false));
    return isReady ? undefined : "has no ready endpoint";
}
