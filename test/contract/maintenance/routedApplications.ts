import { openApiCaller } from "../../../maintenance/adapters/kubernetes/client/apiCaller";
import { accessTo } from "../../../maintenance/cli/clusterAccess";
import { readStackOutputs } from "../../../maintenance/adapters/pulumi/stackOutputs";
import { chooseRoutes } from "../../../maintenance/probe/routes/chooseRoutes";
import { Duration } from "../../../model/duration";
import type { ProbedCluster } from "./probedCluster";

/** Applications in the API of a cluster on loopback, whose web server plays the ingress controller. */
export class RoutedApplications {
    /** By host name: a status, or a request handler. Any other name gets 404. */
    readonly responses = {};
    readonly requests = [];
    readonly lists = { ingresses: [], httproutes: [], gateways: [], services: [], pods: [] };

    constructor(private readonly cluster: ProbedCluster) {
        cluster.api.state.lists = this.lists;
        cluster.web.handler = (exchange) => {
            this.requests.push(exchange.request);
            const response = this.responses[exchange.request.headers.host] ?? 404;
            if (typeof response === "function") response(exchange);
            else exchange.response.writeHead(response).end("default backend");
        };
    }

    /** Adds a Service with a ready pod of a StatefulSet. */
    service(name, { namespace = name, workload = name, probe = "/", ...spec } = {}) {
        const labels = { app: name };
        const ownerReferences = [
            { apiVersion: "apps/v1", kind: "StatefulSet", name: workload, uid: workload, controller: true },
        ];
        const status = { conditions: [{ type: "Ready", status: "True" }] };
        this.lists.services.push({ metadata: { namespace, name }, spec: { selector: labels, ...spec } });
        this.lists.pods.push({
            metadata: { namespace, name: `${name}-0`, labels, ownerReferences },
            spec: { containers: [{ readinessProbe: { httpGet: { path: probe } } }] },
            status,
        });
    }

    /** Also adds an Ingress for NAME.example.org. */
    add(name, response, { path = "/", ...more } = {}) {
        const host = `${name}.example.org`;
        const paths = [{ path, backend: { service: { name } } }];
        this.service(name, more);
        this.lists.ingresses.push({
            metadata: { namespace: more.namespace ?? name },
            spec: { rules: [{ host, http: { paths } }] },
        });
        this.responses[host] = response;
    }

    async choose(request = { named: [] }, change = (inventory) => inventory) {
        const outputs = await readStackOutputs({ kind: "file", path: this.cluster.outputs });
        const access = accessTo(outputs, {}, {});
        return chooseRoutes(
            change(outputs.inventory),
            openApiCaller(access, [access.server], Duration.seconds(60)),
            request,
        );
    }
}
