import assert from "node:assert/strict";
import { checkWorkloads } from "../../../policies/checkWorkloads";
import { app, budget, object, service, workload } from "./sampleObjects";

const found = (...objects) => checkWorkloads(objects).findings;
const rulesOf = (...objects) => found(...objects).map(({ rule }) => rule);

describe("workload rules on what `helm template` prints", () => {
    it("find a PDB with neither minAvailable nor maxUnavailable, which allows no eviction", () => {
        const [finding, ...others] = found(workload(), service(), budget({ maxUnavailable: null }));
        assert.deepEqual([finding?.rule, finding?.effect, others], ["budget-allows-eviction", "blocks-drain", []]);
        assert.match(finding.detail, /neither minAvailable nor maxUnavailable/);
        assert.deepEqual(rulesOf(budget({ maxUnavailable: null, selector: null })), []);
    });

    it("read a PDB in its beta version", () => {
        const beta = (spec) => ({ ...budget(spec), apiVersion: "policy/v1beta1" });
        assert.deepEqual(rulesOf(workload(), service(), beta({})), []);
        assert.deepEqual(rulesOf(workload(), service(), beta({ maxUnavailable: 0 })), ["budget-allows-eviction"]);
    });

    it("read a CronJob in its beta version", () => {
        const template = { spec: { containers: [{ ...app, image: "report" }] } };
        const cronJob = object("batch/v1beta1", "CronJob", "report", { jobTemplate: { spec: { template } } });
        assert.deepEqual(rulesOf(cronJob), ["image-tag"]);
    });

    it("follow an Ingress in its beta versions", () => {
        const backend = { serviceName: "web", servicePort: 80 };
        for (const ingress of [
            object("extensions/v1beta1", "Ingress", "web", { backend }),
            object("networking.k8s.io/v1beta1", "Ingress", "web", { rules: [{ http: { paths: [{ backend }] } }] }),
        ])
            assert.deepEqual(rulesOf(workload({ spec: { replicas: 1 } }), service(), ingress), ["ingress-replicas"]);
    });

    it("ask for no tag in a chart's test, but in its other hooks", () => {
        const hook = (name) => ({
            ...object("v1", "Pod", "", { containers: [{ name: "wget", image: "busybox" }] }),
            metadata: { name: "web-test", annotations: { "helm.sh/hook": name } },
        });
        for (const name of ["test", "test-success"]) assert.deepEqual(rulesOf(hook(name)), []);
        for (const name of ["pre-upgrade", "test, post-install"]) assert.deepEqual(rulesOf(hook(name)), ["image-tag"]);
    });

    it("ask for no tag where Istio's injector writes the image", () => {
        const gateway = (name) => workload({ pod: { containers: [{ ...app, name, image: "auto" }] } });
        assert.deepEqual(rulesOf(gateway("istio-proxy"), service(), budget()), []);
        assert.deepEqual(rulesOf(gateway("app"), service(), budget()), ["image-tag"]);
    });
});
