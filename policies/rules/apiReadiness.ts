import { sendsText, sentValues } from "../graph/commands";
import { type HaproxyBackend, apiBackends, pathOnly } from "../graph/haproxy";
import { finding } from "./finding";
import { resourceRule } from "./rule";

/** Background: trap 18 in docs/development/traps.md. */
export const apiReadiness = resourceRule({
    name: "api-readiness-check",
    wants: "Load balancers check `/readyz` on the API servers.",
    why:
        "A terminating API server fails /readyz immediately, while /healthz, /livez and a TCP check still pass. " +
        "With those checks it keeps receiving requests until it resets them.",
    source: { title: "kubernetes #88911", url: "https://github.com/kubernetes/kubernetes/issues/88911" },
    advice: "Write option httpchk GET /readyz and default-server check check-ssl verify none in the backend.",
    level: "mandatory",
    severity: "high",
    concerns: sendsText,
    reads: sentValues,
    check: (resource) =>
        apiBackends([resource]).flatMap((backend) => {
            const problem = problemOf(backend);
            if (problem === undefined) return [];
            return finding(resource, `HAProxy backend ${backend.name} ${problem}`);
        }),
});

function problemOf({ servers, checkPath }: HaproxyBackend): string | undefined {
    const unchecked = servers.filter(({ checked }) => !checked).map(({ name }) => name);
    if (unchecked.length > 0) return `does not check ${unchecked.join(", ")}; write default-server check check-ssl`;
    if (checkPath === undefined) return "checks with a TCP connection only; write option httpchk GET /readyz";
    if (pathOnly(checkPath) === "/readyz") return undefined;
    return `checks ${checkPath}, which still passes while an API server stops; write option httpchk GET /readyz`;
}
