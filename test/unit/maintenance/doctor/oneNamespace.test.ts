import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import path from "node:path";
import { run } from "../../../../maintenance/cli/main";
import { fakeIo } from "../../../fakes/fakeIo";
import { fenced } from "../../docs/manualText";

/** kubelet's messages, from verifyRunAsNonRoot in pkg/kubelet/kuberuntime. */
const AS_ROOT = "container has runAsNonRoot and image will run as root";
const NAMED_USER = "container has runAsNonRoot and image has non-numeric user (app), cannot verify user is non-root";

const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "web-5d8", uid: "set", controller: true }];
const pod = (name, container) => ({
    metadata: { namespace: "shop", name, uid: name, ownerReferences },
    spec: { nodeName: "w1", containers: [{ name: "app", image: "app:1" }] },
    status: { phase: "Pending", containerStatuses: [{ name: "app", image: "app:1", ...container }] },
});
const refused = (message) => ({ state: { waiting: { reason: "CreateContainerConfigError", message } } });

describe("quorate doctor with a kubeconfig for one namespace", () => {
    let server, directory, lists;
    before(async () => {
        directory = mkdtempSync(path.join(tmpdir(), "quorate-namespace-"));
        server = createServer(({ url }, response) => {
            const [, resource, name, log] = /\/namespaces\/shop\/(\w+)(?:\/([\w-]+)(\/log)?)?/.exec(url) ?? [];
            const items = resource && (resource in lists ? lists[resource] : []);
            const body = name ? items?.find(({ metadata }) => metadata.name === name) : { metadata: {}, items };
            const code = !items ? 403 : body ? 200 : 404;
            response.writeHead(code, { "content-type": "application/json" });
            response.end(log ? "no database" : JSON.stringify(code === 200 ? body : { kind: "Status", code }));
        });
        await once(server.listen(0, "127.0.0.1"), "listening");
        const kubeconfig = {
            clusters: [{ name: "c", cluster: { server: `http://127.0.0.1:${server.address().port}` } }],
            users: [{ name: "u", user: {} }],
            contexts: [{ name: "team", context: { cluster: "c", user: "u", namespace: "shop" } }],
            "current-context": "team",
        };
        writeFileSync(path.join(directory, "config"), JSON.stringify(kubeconfig));
    });
    beforeEach(() => (lists = { pods: [pod("web-0", refused(AS_ROOT)), pod("web-1", refused(AS_ROOT))] }));
    after(() => {
        server.close().closeAllConnections();
        rmSync(directory, { recursive: true });
    });

    async function doctor(...args) {
        const { io, printed } = fakeIo({ environment: { KUBECONFIG: path.join(directory, "config") } });
        return { code: await run(["doctor", ...args], io), ...printed() };
    }

    it("names the cause and the cure for an image that runs as root, once for all replicas", async () => {
        const { code, out } = await doctor();
        assert.equal(code, 4);
        assert.match(out, /Failing now:\n1\. pod shop\/web-0: .*root.*Affects: +pod shop\/web-1.*security\.user/s);
        assert.doesNotMatch(out, /No finding/);
        const { findings } = JSON.parse((await doctor("-o", "json")).out);
        assert.deepEqual(
            findings.map(({ rule }) => rule),
            ["runs-as-root"],
        );
    });

    it("diagnoses one pod, as the manual shows", async () => {
        for (const args of [["pod", "web-0"], ["pod/shop/web-0"], ["po", "web-0", "-n", "shop"]]) {
            const { code, out } = await doctor(...args);
            assert.deepEqual([code, out], [4, fenced("docs/operations/doctor.md", "pod")]);
        }
    });

    it("asks for the number of an image's named user", async () => {
        lists.pods = [pod("web-0", refused(NAMED_USER))];
        assert.match((await doctor("pod", "web-0")).out, /non-numeric user \(app\).*Next: .*runAsUser/s);
    });

    it("quotes a log only for a pod that it was asked about", async () => {
        lists.pods = [pod("web-0", { restartCount: 3, state: { terminated: { exitCode: 1, reason: "Error" } } })];
        assert.match((await doctor("pod", "web-0")).out, /exits with code 1.*Log: +no database/s);
        assert.doesNotMatch((await doctor()).out, /no database/);
    });

    it("finds pods that Pod Security refuses to create", async () => {
        const metadata = { namespace: "shop", name: "web-5d8", uid: "set" };
        const message = 'pods "web-5d8-x" is forbidden: violates PodSecurity "restricted:latest"';
        lists = {
            replicasets: [{ metadata, spec: { replicas: 2 }, status: { replicas: 0 } }],
            events: [{ metadata, type: "Warning", reason: "FailedCreate", message, involvedObject: metadata }],
        };
        assert.match((await doctor()).out, /replicaset shop\/web-5d8: the API refuses its pods/);
    });

    it("says so if it may not list events, and still reads the pods' status", async () => {
        lists.events = undefined;
        for (const args of [[], ["pod", "web-0"]])
            assert.match((await doctor(...args)).out, /security\.user.*Not checked:.*no permission to list events/s);
    });

    it("refuses a pod that does not exist, and fails for one that it may not read", async () => {
        const missing = await doctor("pod", "wbe-0");
        assert.equal(missing.code, 2);
        assert.match(missing.err, /pod wbe-0: does not exist in shop/);
        const other = await doctor("pod", "other/web-0");
        assert.deepEqual([other.code, other.out], [1, ""]);
    });
});
