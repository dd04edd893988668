import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import fc from "fast-check";
import { EXIT } from "../../../maintenance/base/exitCodes";
import { awkwardSpec, canonicalJson } from "./awkwardValues";
import type { KubeApiServer } from "./kubeApiServer";
import { quorate, quorateExiting, type RoundTrip } from "./roundTrip";

/** Cases that need a real API server, with kubectl as the reference. Both servers must already serve Widgets. */
export function importCases(current: () => RoundTrip & { readonly kubectlPath: string }): void {
    let from: KubeApiServer;
    let to: KubeApiServer;
    let namespace: string;
    let directory: string;
    let count = 0;

    function kubectl(server: KubeApiServer, command: string, input: string | object = ""): string {
        const cache = path.join(current().folder, "cache");
        const flags = ["--kubeconfig", server.kubeconfig, "--cache-dir", cache, "-n", namespace];
        const text = typeof input === "string" ? input : canonicalJson(input);
        const options = { input: text, encoding: "utf8", stdio: "pipe", maxBuffer: 2 ** 28 } as const;
        return execFileSync(current().kubectlPath, [...flags, ...command.split(" ")], options);
    }
    const object = (apiVersion: string, kind: string, name: string, members: object) => {
        return { apiVersion, kind, metadata: { name, namespace }, ...members };
    };
    const widget = (name: string, spec: object) => object("example.org/v1", "Widget", name, { spec });
    const deployment = (spec: object, container: object = {}) => {
        const labels = { app: "web" };
        const containers = [{ name: "web", image: "web:1", ...container }];
        const template = { metadata: { labels }, spec: { containers } };
        return object("apps/v1", "Deployment", "web", {
            spec: { selector: { matchLabels: labels }, template, ...spec },
        });
    };
    const list = (items: readonly object[]) => ({ apiVersion: "v1", kind: "List", items });
    const runExport = () => quorate(from, "export", directory, "-n", namespace);
    const edit = (file: string, before: string, after: string) => {
        const target = path.join(directory, namespace, file);
        writeFileSync(target, readFileSync(target, "utf8").replace(before, after));
    };
    const specs = (server: KubeApiServer, kind: string) =>
        kubectl(server, `get ${kind} -o jsonpath={range.items[*]}{.spec}{.data}{"\\n"}{end}`).split("\n");
    const APPLY = "apply --server-side --field-manager=pulumi -f -";

    beforeEach(() => {
        ({ from, to } = current());
        namespace = `case-${count++}`;
        directory = path.join(current().folder, namespace);
        kubectl(from, `create namespace ${namespace}`);
    });

    it("leave the owner of an unchanged object free to change it", async () => {
        kubectl(from, APPLY, deployment({ replicas: 2 }));
        await runExport();
        const version = () => kubectl(from, "get deployment web -o jsonpath={.metadata.resourceVersion}");
        const before = version();
        assert.equal(await quorate(from, "import", directory), "2 unchanged\n");
        writeFileSync(path.join(directory, namespace, "deployments.apps/web.yaml"), canonicalJson(deployment({})));
        assert.equal(await quorate(from, "import", directory), "2 unchanged\n");
        assert.equal(version(), before);
        kubectl(from, APPLY, deployment({ replicas: 3 }));
    });

    it("leave the owner of a changed object free to change the other fields", async () => {
        kubectl(from, APPLY, deployment({ replicas: 2 }, { ports: [{ containerPort: 80 }] }));
        await runExport();
        edit("deployments.apps/web.yaml", "  replicas: 2", "  replicas: 2\n  minReadySeconds: 7");
        assert.match(await quorate(from, "import", directory), /1 changed/);
        kubectl(from, APPLY, deployment({ replicas: 3, revisionHistoryLimit: 1 }, { image: "web:2" }));
        assert.doesNotMatch(specs(from, "deployments").join(), /containerPort/);
        await runExport();
        edit("deployments.apps/web.yaml", "  minReadySeconds: 7\n", "");
        assert.match(await quorate(from, "import", directory), /1 changed/);
        assert.doesNotMatch(specs(from, "deployments").join(), /minReadySeconds/);
    });

    it("keep any string, number and key, through import and through kubectl", async () => {
        const numRuns = Number(process.env["QUORATE_SAMPLES"] ?? 300);
        const widgets = (await fc.sample(awkwardSpec, { seed: 29, numRuns })).map((spec, index) =>
            widget(`w${index}`, spec),
        );
        kubectl(from, "create --validate=false -f -", list(widgets));
        const original = specs(from, "widgets");
        await runExport();
        assert.doesNotMatch(await quorate(to, "import", directory), /DIFFERS/);
        assert.deepEqual(specs(to, "widgets"), original);
        assert.equal(await quorate(to, "import", directory), `${numRuns + 1} unchanged\n`);
        kubectl(to, "delete validatingwebhookconfigurations --all");
        kubectl(to, `delete --raw /apis/example.org/v1/namespaces/${namespace}/widgets`);
        kubectl(to, `create --validate=false -f ${directory}/${namespace}/widgets.example.org`);
        assert.deepEqual(specs(to, "widgets"), original);
    });

    it("keep a cluster IP and a node name from a manifest, and report an allocated IP", async () => {
        const service = (name: string, spec: object) =>
            object("v1", "Service", name, { spec: { ports: [{ port: 80 }], ...spec } });
        const pod = object("v1", "Pod", "pinned", {
            spec: { nodeName: "w1", containers: [{ name: "c", image: "c" }] },
        });
        kubectl(from, "create -f -", list([service("fixed", { clusterIP: "10.96.0.53" }), service("any", {}), pod]));
        assert.match(await runExport(), /spec\.clusterIP .*\n +Service case-\d+\/any\n/);
        await quorate(to, "import", directory);
        assert.equal(kubectl(to, "get service fixed -o jsonpath={.spec.clusterIP}"), "10.96.0.53");
        assert.deepEqual(specs(to, "pods"), specs(from, "pods"));
    });

    it("keep the replicas that an autoscaler has set, once it is deleted", async () => {
        kubectl(from, APPLY, deployment({ replicas: 2 }));
        kubectl(from, "autoscale deployment web --max=20");
        kubectl(
            from,
            'patch deployment web --subresource=scale --type=merge --field-manager=kube-controller-manager -p {"spec":{"replicas":12}}',
        );
        const summary = await runExport();
        kubectl(from, "delete hpa web");
        await runExport();
        await quorate(to, "import", directory);
        assert.equal(kubectl(to, "get deployment web -o jsonpath={.spec.replicas}"), "12");
        assert.match(summary, /spec\.replicas .*\n +Deployment case-\d+\/web\n/);
    });

    it("may have duplicate env names and ports, and still report conflicts", async () => {
        const env = ["first", "second"].map((value) => ({ name: "MODE", value }));
        const ports = ["http", "metrics"].map((name) => ({ name, containerPort: 80 }));
        kubectl(from, "create -f -", deployment({ replicas: 2 }, { env, ports }));
        await runExport();
        await quorate(to, "import", directory);
        assert.deepEqual(specs(to, "deployments"), specs(from, "deployments"));
        assert.equal(await quorate(to, "import", directory), "2 unchanged\n");
        edit("deployments.apps/web.yaml", "value: second", "value: third");
        assert.match(await quorate(to, "import", directory), /1 changed/);
        assert.match(await quorateExiting(EXIT.failed, from, "import", directory), /CONFLICT .*kubectl-create .*MODE/);
        assert.match(specs(from, "deployments").join(), /second/);
        await quorate(from, "import", directory, "--force-conflicts");
        assert.deepEqual(specs(to, "deployments"), specs(from, "deployments"));
        edit("deployments.apps/web.yaml", "name: MODE", "name: OTHER");
        edit("deployments.apps/web.yaml", "containerPort: 80", "containerPort: 81");
        edit("deployments.apps/web.yaml", "replicas: 2", "replicas: 4");
        assert.match(await quorate(to, "import", directory), /1 changed/);
    });

    it("may be a Pod that was debugged", async () => {
        kubectl(from, "run web --image=web:1");
        kubectl(from, "debug web --image=busybox --profile=general");
        const summary = await runExport();
        assert.match(await quorate(to, "import", directory), /2 created/);
        assert.match(summary, /spec\.ephemeralContainers/);
    });

    it("may be too large for managedFields", async () => {
        const keys = Array.from({ length: 25_000 }, (_, index) => [`a-rather-long-name-of-a-key-${index}`, "value"]);
        kubectl(from, "create -f -", widget("large", Object.fromEntries(keys)));
        await runExport();
        await quorate(to, "import", directory);
        assert.ok(specs(to, "widgets")[0] === specs(from, "widgets")[0]);
        edit("widgets.example.org/large.yaml", ": value", ": other");
        assert.match(await quorate(to, "import", directory, "--force-conflicts"), /1 changed/);
    });

    it("are the same as kubectl's from manifests that people and tools write", async () => {
        const head = (name: string) => `apiVersion: example.org/v1\nkind: Widget\nmetadata:\n  name: ${name}\n`;
        const scalars = "[0400, 0o17, -0X1f, 1_0.5, 1e3, 089, .5, 1., +1, 1e999, 2026-01-02, 22:30, No, ~, !!str 1]";
        kubectl(from, "create -f -", widget("listed", { big: 2n ** 63n - 1n }));
        const files = {
            "chart.yaml": `---\n# Source: empty.yaml\n---\n${head("a")}  annotations:\nspec: {x: 1, x: 2}\n---\n`,
            "merge.yml": `${head("b")}spec:\n  a: &a {x: 1, z: 1}\n  b: {x: 2, <<: *a, z: 2}\n  0x10: ${scalars}\n`,
            "stream.json": ["c", "d"].map((name) => canonicalJson(widget(name, { n: 2n ** 53n + 1n }))).join("\n"),
            "list.yaml": kubectl(from, "get widgets -o yaml --show-managed-fields"),
            "web.json": canonicalJson(
                deployment({ paused: false }, { resources: { limits: { cpu: 0.5, memory: "1024Mi" } } }),
            ),
        };
        mkdirSync(directory);
        for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
        kubectl(from, `apply -f ${directory}`);
        kubectl(to, `create namespace ${namespace}`);
        assert.match(await quorate(to, "import", "-f", directory, "-n", namespace), /\n6 created\n$/);
        assert.deepEqual(specs(to, "widgets,deployments"), specs(from, "widgets,deployments"));
    });

    it("are refused without quoting a Secret's value", async () => {
        mkdirSync(directory);
        const secret = object("v1", "Secret", "pin", { stringData: { pin: 73519 } });
        writeFileSync(path.join(directory, "secret.yaml"), canonicalJson(secret));
        const out = await quorateExiting(EXIT.failed, from, "import", directory);
        assert.match(out, /stringData\.pin: expected string/);
        assert.doesNotMatch(out, /73519/);
    });
}
