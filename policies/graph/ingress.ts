import { NAME, NAMESPACE, type Relation, equals, relate } from "./matching";
import type { GraphResource, Typed } from "./resource";
import { isService } from "./selectors";
import { type Value, at, isAbsent, mayBe, possibleItems } from "./value";
import { namespaceOf } from "./workloads";

/** Without a cluster to ask for its APIs, many charts render a beta version, with `backend` and `serviceName`. */
const INGRESS = /^kubernetes:(?:networking\.k8s\.io|extensions)\/v1(?:beta1)?:Ingress$/;
const GATEWAY_ROUTE = /^kubernetes:gateway\.networking\.k8s\.io\/\w+:(?:HTTP|GRPC|TLS|TCP|UDP)Route$/;

/** Whether a resource is needed to follow an Ingress, or a route of the Gateway API, to its pods. */
export function leadsToPods(resource: Typed): boolean {
    return isRoute(resource) || isService(resource);
}

/** A reference of an Ingress or a route to a Service. */
export interface Backend {
    readonly route: GraphResource;
    readonly namespace: Value;
    readonly name: Value;
}

/** Which Ingresses and routes lead to which Services. */
export function backendsOf(resources: readonly GraphResource[]): Relation<Backend, GraphResource> {
    return relate(
        resources
            .filter(isRoute)
            .flatMap((route) => (INGRESS.test(route.type) ? ingressBackends(route) : routeBackends(route)))
            .map((backend) => [backend, [equals(NAMESPACE, backend.namespace), equals(NAME, backend.name)]]),
        resources.filter(isService).map((service) => {
            const fixed = { [NAMESPACE]: namespaceOf(service), [NAME]: at(service.properties, "metadata", "name") };
            return [service, { labels: undefined, fixed }];
        }),
    );
}

function isRoute({ type }: Typed): boolean {
    return INGRESS.test(type) || GATEWAY_ROUTE.test(type);
}

function ingressBackends(route: GraphResource): Backend[] {
    const spec = at(route.properties, "spec");
    const paths = possibleItems(at(spec, "rules")).flatMap((rule) => possibleItems(at(rule, "http", "paths")));
    return [at(spec, "defaultBackend") ?? at(spec, "backend"), ...paths.map((path) => at(path, "backend"))]
        .map((backend) => at(backend, "service", "name") ?? at(backend, "serviceName"))
        .map((name) => ({ route, namespace: namespaceOf(route), name }))
        .filter(({ name }) => !isAbsent(name));
}

function routeBackends(route: GraphResource): Backend[] {
    return possibleItems(at(route.properties, "spec", "rules"))
        .flatMap((rule) => possibleItems(at(rule, "backendRefs")))
        .filter((to) => mayBe(at(to, "kind") ?? "Service", "Service") && at(to, "weight") !== 0)
        .map((to) => ({ route, namespace: at(to, "namespace") ?? namespaceOf(route), name: at(to, "name") }));
}
