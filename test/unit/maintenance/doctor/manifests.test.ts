import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { stringify } from "yaml";
import { run } from "../../../../maintenance/cli/main";
import { manifestReport } from "../../../../maintenance/doctor/manifestReport";
import { manifestText } from "../../../../maintenance/doctor/workloadText";
import { noColours } from "../../../../maintenance/report/paint";
import { metricsServerObjects } from "../../../../steps/network/metricsServer";
import { fakeIo } from "../../../fakes/fakeIo";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { fenced } from "../../docs/manualText";
import { configWith } from "../../model/sampleConfig";
import { budget, controller, safeApplication, service, withData } from "./sampleManifests";

const PASSWORD = "hunter2-hunter2";

describe("quorate doctor -f", () => {
    let directory;
    beforeEach(() => (directory = mkdtempSync(path.join(tmpdir(), "quorate-doctor-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    function write(name, content) {
        const file = path.join(directory, name);
        mkdirSync(path.dirname(file), { recursive: true });
        writeFileSync(file, Array.isArray(content) ? yaml(content) : content);
        return file;
    }
    const yaml = (objects) => objects.map((each) => stringify(each, { aliasDuplicateObjects: false })).join("---\n");
    async function doctor(content, ...args) {
        const { io, printed } = fakeIo({ environment: { HOME: directory } });
        const source = content === undefined ? directory : write("app.yaml", content);
        return { code: await run(["doctor", "-f", source, ...args], io), ...printed() };
    }
    async function report(content, ...args) {
        const { code, out, err } = await doctor(content, "-o", "json", ...args);
        assert.ok(code === 0 || code === 4, err);
        return { code, ...JSON.parse(out) };
    }
    const names = (findings) => findings.map(({ effect, namespace, workload }) => `${effect} ${namespace}/${workload}`);
    const config = (content) => ["--policy-config", write(".policies.json", JSON.stringify(content))];

    it("passes quorate's own metrics-server", async () => {
        const objects = metricsServerObjects(
            configWith(() => undefined),
            "metrics-server:v1",
        );
        const { code, out } = await doctor(objects);
        assert.equal(code, 0, out);
    });
    const blocked = [controller("web"), service("web"), budget("web", { maxUnavailable: 0 })];

    it("passes a safe application without a kubeconfig, and says what needs a cluster", async () => {
        const { code, out, err } = await doctor(safeApplication("web"));
        assert.deepEqual([code, err], [0, ""]);
        assert.match(out, /3 objects, 1 workload\. No finding in the manifests\.\nNot checked:\n.*needs a cluster/);
    });

    it("lists the worst findings first, and exits with 4", async () => {
        const single = [controller("a", { replicas: 1 }), service("a")];
        const found = await report([...single, ...safeApplication("b", withData("/data")), ...blocked]);
        assert.equal(found.code, 4);
        assert.deepEqual(
            found.impact.map(({ effect }) => effect),
            ["blocks-drain", "loses-data", "down"],
        );
    });

    it("prints every finding, and cuts no line", async () => {
        const mountPath = `/data/${"deep/".repeat(90)}end`;
        const all = Array.from({ length: 30 }, (_, index) => safeApplication(`app-${index}`, withData(mountPath)));
        const { out } = await doctor(all.flat());
        assert.equal(out.split(`emptyDir files at ${mountPath}; entry `).length - 1, 30);
    });

    it("marks what a quorate run handles by itself", async () => {
        const { out } = await doctor([controller("web", { replicas: 1 }), service("web")]);
        assert.match(out, /Deployment default\/web: .*\n +Handled by quorate: /);
    });

    it("does not fail for advice, of which --all lists the rest", async () => {
        const unlimited = { container: { resources: {} } };
        const all = ["a", "b", "c", "d", "e"].flatMap((name) => safeApplication(name, unlimited));
        const { code, out } = await doctor(all);
        assert.equal(code, 0);
        assert.match(out, /only advice.*\(requests-and-limits\).*and 2 more; see --all/s);
        assert.match((await doctor(all, "--all")).out, /Deployment default\/e/);
    });

    it("passes a scratch volume with the reason, and fails any other, whose files only a run can see", async () => {
        const scratch = await doctor(safeApplication("web", withData("/tmp")));
        assert.equal(scratch.code, 0);
        assert.match(scratch.out, /need no consent:\n.*web: emptyDir \w+ at \/tmp \(it is a temporary directory\)/);
        const { code, out } = await doctor(safeApplication("web", withData("/opt/app/work")));
        assert.equal(code, 4);
        assert.match(
            out,
            /Loses local data, if it has any.*a run looks at the files.*at \/opt\/app\/work; entry \w+\/web\/\w+\n/s,
        );
    });

    it("prints what the manual shows", async () => {
        const single = controller("db", { kind: "StatefulSet", replicas: 1 });
        const { out } = await doctor([...blocked, single, service("db")]);
        assert.equal(out.replace(/^.*app\.yaml/, "Standard input"), fenced("docs/operations/doctor.md", "manifests"));
    });

    it("fails for replicas that nothing keeps apart, as the policy pack does", async () => {
        const { code, risks } = await report([
            controller("web", { spec: { topologySpreadConstraints: [] } }),
            service("web"),
        ]);
        assert.deepEqual([code, risks.map(({ rule }) => rule).sort()], [4, ["budget-present", "spread-over-nodes"]]);
    });

    it("lets a configured level decide the exit code", async () => {
        const unlimited = safeApplication("web", { container: { resources: {} } });
        assert.equal((await report(unlimited, ...config({ "requests-and-limits": "mandatory" }))).code, 4);
        const lowered = await report(blocked, ...config({ "budget-allows-eviction": "advisory" }));
        assert.deepEqual([lowered.code, lowered.impact.length], [0, 1]);
    });

    describe("exempts a finding", () => {
        const lossy = safeApplication("cache", withData("/data"));
        async function assertExempted(objects, ...args) {
            const { code, impact, exempted } = await report(objects, ...args);
            assert.deepEqual([code, impact, names(exempted)], [0, [], ["loses-data default/Deployment/cache"]]);
            assert.match((await doctor(objects, ...args)).out, /without an exemption.*Exempted: 1 finding/s);
            assert.match((await doctor(objects, ...args, "--all")).out, /Exempted:\n.*\n.*default\/cache/);
        }
        const outputs = (...disposable) => [
            "--outputs",
            write(".outputs.json", JSON.stringify({ inventory: { ...sampleInventory(), disposable } })),
        ];

        it("by an annotation of the pod template", () => {
            const annotations = { "quorate.dev/doctor-ignore": "local-data" };
            return assertExempted(safeApplication("cache", { ...withData("/data"), annotations }));
        });
        it("by name", () => assertExempted(lossy, ...config({ "local-data": { exempt: ["default/ca*"] } })));
        it("by the key disposable", () => assertExempted(lossy, ...outputs("default/cache")));

        it("but disposable covers only the local state of the workloads that it names", async () => {
            assert.equal((await report(lossy, ...outputs("other/*"))).code, 4);
            assert.equal((await report(blocked, ...outputs("*/*"))).code, 4);
        });
    });

    it("refuses a configuration with a misspelled rule, and does not quote one that is no JSON", async () => {
        const misspelled = await doctor(blocked, ...config({ "pre-stpo": "disabled" }));
        assert.equal(misspelled.code, 2);
        assert.match(misspelled.err, /--policy-config .*pre-stpo/);
        const { code, err } = await doctor(blocked, "--policy-config", write(".env", PASSWORD));
        assert.equal(code, 2);
        assert.match(err, /\.env: is not valid JSON\n$/);
    });

    const text = yaml(blocked);
    for (const [form, content] of [
        ["a byte order mark and CRLF", `\ufeff${text.replaceAll("\n", "\r\n")}`],
        ["UTF-16", Buffer.from(`\ufeff${text}`, "utf16le")],
        ["empty documents and comments", `---\n# Source: chart/templates/none.yaml\n---\n${text}---\n`],
        ["a List", stringify({ apiVersion: "v1", kind: "List", items: blocked })],
        ["JSON", blocked.map((each) => JSON.stringify(each)).join("\n")],
        ["the empty values of a template", text.replace("containers:", "volumes:\n      affinity:\n      containers:")],
        ["an object twice", `${text}---\n${text}`],
    ])
        it(`finds the same with ${form}`, async () => {
            assert.deepEqual((await report(content)).impact, (await report(blocked)).impact);
        });

    it("relates the objects of all files in a directory", async () => {
        blocked.forEach((object, index) => write(`${index}/object.yml`, [object]));
        assert.deepEqual(
            (await report(undefined)).impact.map(({ effect }) => effect),
            ["blocks-drain"],
        );
    });

    it("counts a Deployment once in the output of kubectl get all", async () => {
        const [deployment, ...others] = safeApplication("web", withData("/data"));
        const ownedBy = (kind, name) => [{ apiVersion: "apps/v1", kind, name, uid: name, controller: true }];
        const { template } = deployment.spec;
        const set = {
            ...deployment,
            kind: "ReplicaSet",
            metadata: { name: "web-5d8", ownerReferences: ownedBy("Deployment", "web") },
        };
        const metadata = { ...template.metadata, name: "web-5d8-x", ownerReferences: ownedBy("ReplicaSet", "web-5d8") };
        const found = await report([
            { apiVersion: "v1", kind: "Pod", ...template, metadata },
            set,
            deployment,
            ...others,
        ]);
        assert.deepEqual([found.workloads, names(found.impact)], [1, ["loses-data default/Deployment/web"]]);
    });

    it("accepts a hook that has only a generateName", async () => {
        const { template } = controller("hook", { spec: { restartPolicy: "Never" } }).spec;
        const job = { apiVersion: "batch/v1", kind: "Job", metadata: { generateName: "hook-" }, spec: { template } };
        assert.equal((await report([job])).workloads, 1);
    });

    it("puts objects without a namespace in --namespace, and says when that matters", async () => {
        const [deployment, ...others] = blocked;
        const mixed = [{ ...deployment, metadata: { name: "web", namespace: "shop" } }, ...others];
        assert.match((await doctor(mixed)).err, /without a namespace.*--namespace/);
        assert.match(names((await report(mixed, "-n", "shop")).impact)[0], /^blocks-drain shop\//);
    });

    it("says that it did not see the pods of custom resources", async () => {
        const { code, out } = await doctor([
            { apiVersion: "db.example.org/v1", kind: "Postgres", metadata: { name: "db" } },
        ]);
        assert.equal(code, 0);
        assert.match(out, /no workload to check.*Not checked:.*Postgres/s);
    });

    for (const [file, command] of [
        ["Chart.yaml", "helm template"],
        ["kustomization.yaml", "kubectl kustomize"],
    ])
        it(`says that a directory with ${file} needs ${command}`, async () => {
            write(`shop/${file}`, "name: shop\n");
            write("shop/templates/web.yaml", "{{- if .Values.web }}\n");
            const { code, err } = await doctor(undefined);
            assert.equal(code, 2);
            assert.match(err, new RegExp(`shop/${file}: use the output of \`${command}\``));
            assert.doesNotMatch(err, /web\.yaml/);
        });

    for (const [what, content, cause] of [
        ["an empty file", "", /no objects found/],
        ["a chart's values", `auth:\n  password: ${PASSWORD}\n`, /not a Kubernetes manifest/],
        ["a template", "apiVersion: v1\nkind: Service\nmetadata:\n  name: {{ .Release.Name }}\n", /helm template/],
        ["a broken Secret", `apiVersion: v1\nkind: Secret\nstringData:\n  a: "${PASSWORD}\n b: [\n`, /line \d/],
    ])
        it(`refuses ${what} by its name`, async () => {
            const { code, out, err } = await doctor(content);
            assert.deepEqual([code, out, err.includes(PASSWORD)], [2, "", false]);
            assert.match(err, /app\.yaml/);
            assert.match(err, cause);
        });

    const web = controller("web");
    for (const [what, object, cause] of [
        ["a kind in capitals", { ...web, kind: "DEPLOYMENT" }, /DEPLOYMENT web: apps\/v1 has no such kind/],
        ["a misspelled kind", { ...service("web"), kind: "Servce" }, /Servce web: v1 has no such kind/],
        ["a kind of another group", { ...web, apiVersion: "v1" }, /Deployment web: .*write apiVersion: apps\/v1/],
        ["a removed version", { ...web, apiVersion: "extensions/v1beta1" }, /write apiVersion: apps\/v1/],
        ["an Ingress in lower case", { ...web, apiVersion: "networking.k8s.io/v1", kind: "ingress" }, /kind: Ingress/],
        ["quoted replicas", controller("web", { replicas: "1" }), /Deployment web: spec\.replicas: must be a whole/],
        ["negative replicas", controller("web", { replicas: -1 }), /spec\.replicas: must be a whole/],
        ["a workload without a spec", { ...web, spec: undefined }, /Deployment web: spec: must be a mapping/],
        ["containers that are no list", controller("web", { spec: { containers: {} } }), /containers: must be a list/],
        [
            "a quoted port",
            controller("web", { container: { ports: [{ containerPort: PASSWORD }] } }),
            /containers\[0\]\.ports\[0\]\.containerPort: must be a whole/,
        ],
        ["a quoted number in a PDB", budget("web", { minAvailable: "1" }), /minAvailable: must be .* percentage/],
    ])
        it(`refuses ${what}, as an API server does`, async () => {
            const { code, out, err } = await doctor([object]);
            assert.deepEqual([code, out, err.includes(PASSWORD)], [2, "", false]);
            assert.match(err, cause);
        });

    it("names the setting for a cluster that quorate drains, and passes with it", async () => {
        const objects = [controller("web", { replicas: 1 }), service("web")];
        const { code, out } = await doctor(objects);
        assert.equal(code, 4);
        const [setting] = /\{ "drains": .*\}/.exec(out);
        const handled = await doctor(objects, ...config(JSON.parse(setting)));
        assert.equal(handled.code, 0);
        assert.match(handled.out, /only advice.*Handled by quorate/s);
        assert.match((await doctor(blocked, ...config(JSON.parse(setting)))).out, /If quorate drains the nodes:/);
    });

    it("does not crash on a value of the wrong type anywhere @slow", () => {
        const owned = { ownerReferences: [{ apiVersion: "a.example/v1", kind: "A", name: "a", controller: true }] };
        const { template } = controller("bare").spec;
        const pod = {
            apiVersion: "v1",
            kind: "Pod",
            ...template,
            metadata: { name: "a", ...template.metadata, ...owned },
        };
        const objects = [...safeApplication("web", withData("/data")), pod];
        const damage = (parent) =>
            Object.entries(parent).forEach(([key, value]) => {
                if (typeof value === "object") damage(value);
                // The reader checks an object's identity.
                if (
                    objects.some(
                        (each) => (parent === each && key !== "spec") || (parent === each.metadata && key === "name"),
                    )
                )
                    return;
                for (parent[key] of [null, 7, "text", [null], { a: [] }])
                    assert.match(
                        manifestText(manifestReport(["-"], objects, {}), { paint: noColours, all: true }),
                        /4 objects/,
                    );
                parent[key] = value;
            });
        objects.forEach(damage);
    });

    it("prints no secret, and no control character of a name", async () => {
        const name = "a\u001b[2J\u009b1m\n::error::\u202eb";
        const container = {
            image: "app",
            env: [{ name: "PASSWORD", value: PASSWORD }],
            lifecycle: { preStop: { exec: { command: ["echo", PASSWORD] } } },
        };
        const secret = { apiVersion: "v1", kind: "Secret", metadata: { name }, stringData: { password: PASSWORD } };
        const objects = [secret, secret, controller(name, { ...withData(`/data/${name}`), container }), service(name)];
        const { out, err } = await doctor(objects, "--all");
        write(`${name}.yaml`, "a: b");
        for (const printed of [out, err, (await doctor(undefined)).err])
            assert.doesNotMatch(printed, /(?!\n)\p{Control}|^::|\u202e/mu);
        assert.ok(!(out + err + JSON.stringify(await report(objects))).includes(PASSWORD));
    });
});
