import { UNKNOWN, type Fields } from "../../../../policies/graph/value";
import { imageTag } from "../../../../policies/rules/imageTag";
import { livenessPatience } from "../../../../policies/rules/livenessPatience";
import { preStop } from "../../../../policies/rules/preStop";
import { preStopFitsGrace } from "../../../../policies/rules/preStopFitsGrace";
import { readinessProbe } from "../../../../policies/rules/readinessProbe";
import { requestsAndLimits } from "../../../../policies/rules/requestsAndLimits";
import { spreadOverNodes } from "../../../../policies/rules/spreadOverNodes";
import { assertFindings, container, deployment, podSpec, service } from "../sample";

/** A Deployment whose pods have a sidecar proxy. */
function withProxySidecar(sidecar: Fields, application: Fields = {}, pod: Fields = {}) {
    const proxy = { ...container, name: "proxy", restartPolicy: "Always", ...sidecar };
    return [deployment("web", {}, podSpec(application, { initContainers: [proxy], ...pod })), service("web")];
}
const preStopSleep = (seconds: number) => ({ lifecycle: { preStop: { sleep: { seconds } } } });
const silent = { ports: undefined, lifecycle: undefined };

describe("rules on sidecars", () => {
    it("report the same faults as in other containers", () => {
        const probe = { tcpSocket: { port: 8080 } };
        assertFindings(readinessProbe, withProxySidecar({ readinessProbe: undefined }), [
            /container proxy: listens but has no/,
        ]);
        assertFindings(livenessPatience, withProxySidecar({ readinessProbe: probe, livenessProbe: probe }), [
            /container proxy: /,
        ]);
        assertFindings(requestsAndLimits, withProxySidecar({ resources: undefined }), [
            /container proxy: has no resources\./,
        ]);
        assertFindings(imageTag, withProxySidecar({ image: "proxy" }), [/container proxy: image proxy has no tag/]);
        assertFindings(preStopFitsGrace, withProxySidecar(preStopSleep(60)), [
            /container proxy: preStop waits 60 s, .* after 30 s/,
        ]);
    });

    it("find pods that share a node where only the sidecar listens", () => {
        assertFindings(spreadOverNodes, withProxySidecar({}, silent), []);
        const anywhere = { topologySpreadConstraints: undefined };
        assertFindings(spreadOverNodes, withProxySidecar({}, silent, anywhere), [/may all be on one node/]);
    });

    it("find a sidecar that stops as early as the application, but not if the application has a preStop delay", () => {
        assertFindings(preStop, withProxySidecar({ lifecycle: undefined }, silent), [
            /container proxy: listens but has no preStop/,
        ]);
        assertFindings(preStop, withProxySidecar({ lifecycle: undefined }, preStopSleep(5)), []);
        assertFindings(preStop, withProxySidecar({ lifecycle: undefined }, { ...silent, ...preStopSleep(5) }), []);
        assertFindings(preStop, withProxySidecar(preStopSleep(2), { ...silent, ...preStopSleep(3) }), [
            /container proxy: preStop waits 2 s/,
        ]);
        const drains = { lifecycle: { preStop: { exec: { command: ["/drain"] } } } };
        assertFindings(preStop, withProxySidecar({ lifecycle: undefined }, { ...silent, ...drains }), []);
    });

    it("find nothing in init containers, or in containers that may be such", () => {
        for (const restartPolicy of [undefined, UNKNOWN]) {
            const once = { restartPolicy, readinessProbe: undefined, lifecycle: undefined, resources: undefined };
            for (const rule of [readinessProbe, preStop, requestsAndLimits])
                assertFindings(rule, withProxySidecar(once), []);
        }
    });
});
