import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import fc from "fast-check";
import { run } from "../../../maintenance/cli/main";
import { exportCluster, type ExportOptions } from "../../../maintenance/cli/commands/runExport";
import { importInto, type ImportOptions } from "../../../maintenance/cli/commands/runImport";
import { EXIT } from "../../../maintenance/base/exitCodes";
import type { ApiObject } from "../../../maintenance/export/apiObject";
import { declared } from "../../../maintenance/export/declared";
import { readObjects } from "../../../maintenance/export/readObjects";
import { Duration } from "../../../model/duration";
import { fakeIo } from "../../fakes/fakeIo";
import { awkwardSpec, canonicalJson } from "./awkwardValues";
import { ObjectApi } from "./objectApi";

const OPTIONS = { cwd: "/", json: false, timeout: Duration.seconds(10), namespace: [] };

const map = (name: string, a: string, namespace = "shop", labels = {}): ApiObject => {
    return { apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace, labels }, data: { a } };
};
const namespace = (name: string): ApiObject => ({ apiVersion: "v1", kind: "Namespace", metadata: { name } });
const SHOP: readonly ApiObject[] = [
    { apiVersion: "example.org/v1", kind: "Widget", metadata: { name: "gear", namespace: "shop" }, spec: {} },
    map("settings", "1", "shop", { app: "web" }),
    map("settings", "2", "other"),
    { apiVersion: "v1", kind: "Secret", metadata: { name: "key", namespace: "shop" }, data: { a: "c2VjcmV0" } },
    { apiVersion: "v1", kind: "Event", metadata: { name: "e", namespace: "shop" } },
    { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web", namespace: "shop" }, spec: { replicas: 2 } },
    namespace("shop"),
    namespace("other"),
    {
        apiVersion: "apiextensions.k8s.io/v1",
        kind: "CustomResourceDefinition",
        metadata: { name: "widgets.example.org" },
        spec: {
            group: "example.org",
            names: { kind: "Widget", plural: "widgets" },
            versions: [{ name: "v1", served: true }],
        },
    },
];

describe("quorate export and import", function () {
    this.timeout(120_000);
    let parent: string;
    let from: ObjectApi;
    let to: ObjectApi;
    const directory = () => path.join(parent, "objects");
    beforeEach(async () => {
        parent = mkdtempSync(path.join(tmpdir(), "quorate-objects-"));
        [from, to] = await Promise.all([ObjectApi.start(), ObjectApi.start()]);
        const verbs = ["create", "list"];
        from.kinds.push({ apiVersion: "example.org/v1", name: "widgets", kind: "Widget", namespaced: true, verbs });
        for (const object of SHOP) from.put(object, "kubectl");
    });
    afterEach(async () => {
        await Promise.all([from.stop(), to.stop()]);
        rmSync(parent, { recursive: true });
    });

    async function runExport(options: Partial<ExportOptions> = {}) {
        const { io, printed } = fakeIo();
        const code = await exportCluster(from.api, directory(), { ...OPTIONS, secrets: false, ...options }, io);
        return { code, ...printed() };
    }
    async function runImport(options: Partial<ImportOptions> = {}) {
        const { io, printed } = fakeIo();
        const chosen = { ...OPTIONS, dryRun: false, forceConflicts: false, ...options };
        return { code: await importInto(to.api, await readObjects(directory()), chosen, io), ...printed() };
    }
    const files = () =>
        readdirSync(directory(), { recursive: true, encoding: "utf8" })
            .filter((name) => /\/.*\/.*\.yaml$/.test(name))
            .sort();
    const choices = ({ objects }: ObjectApi) => [...objects].sort().map(([, object]) => declared(object));

    it("copy the same objects into an empty cluster, and change nothing the second time", async () => {
        const { code, out, err } = await runExport({ secrets: true });
        assert.equal(code, EXIT.ok);
        assert.match(out, /^8 objects in [^]* configmaps +2\n/);
        assert.match(out, /events +short-lived history/);
        assert.match(err, /contains unencrypted Secrets \(1\)/);
        const first = await runImport();
        assert.deepEqual([first.code, first.out.split("\n").at(-2)], [EXIT.ok, "8 created"]);
        from.objects.delete("/api/v1/namespaces/shop/events/e");
        assert.deepEqual(choices(to), choices(from));
        const second = await runImport();
        assert.deepEqual([second.code, second.out], [EXIT.ok, "8 unchanged\n"]);
    });

    it("write dependencies first, and wait for new kinds", async () => {
        await runExport();
        await runImport();
        const kinds = to.applied.map((applied) => applied.split("/").at(-2));
        assert.deepEqual(kinds, [
            ...["customresourcedefinitions", "namespaces", "namespaces", "configmaps", "configmaps"],
            ...["widgets", "deployments"],
        ]);
    });

    it("omit Secrets unless they are requested", async () => {
        const { out, err } = await runExport();
        assert.match(out, /secrets +would be written unencrypted/);
        assert.equal(err.includes("unencrypted"), false);
        assert.equal(existsSync(path.join(directory(), "shop/secrets")), false);
    });

    it("export one namespace, or the objects with a label together with their namespace", async () => {
        await runExport({ namespace: ["other"] });
        assert.deepEqual(files(), ["other/configmaps/settings.yaml", "other/namespaces/other.yaml"]);
        rmSync(directory(), { recursive: true });
        await runExport({ selector: "app=web" });
        assert.deepEqual(files(), ["shop/configmaps/settings.yaml", "shop/namespaces/shop.yaml"]);
        rmSync(directory(), { recursive: true });
        await assert.rejects(runExport({ namespace: ["shpo"] }), /--namespace shpo: the cluster has no such namespace/);
    });

    it("report a field that another manager has set, and leave its object alone unless forced", async () => {
        await runExport();
        to.put(namespace("shop"), "kubectl");
        to.put(map("settings", "mine"), "helm");
        const settings = () => to.objects.get("/api/v1/namespaces/shop/configmaps/settings")?.["data"];
        const { code, out } = await runImport();
        assert.equal(code, EXIT.failed);
        assert.match(out, /CONFLICT ConfigMap shop\/settings: helm has set \.data\.a\n/);
        assert.match(out, /\n5 created, 1 unchanged, 1 in conflict\n/);
        assert.deepEqual(settings(), { a: "mine" });
        assert.equal((await runImport({ forceConflicts: true })).code, EXIT.ok);
        assert.deepEqual(settings(), { a: "1" });
    });

    it("report in a dry run what would be created, even if its namespace or kind does not exist yet", async () => {
        await runExport();
        const { code, out } = await runImport({ dryRun: true });
        assert.equal(code, EXIT.ok, out);
        assert.match(out, /dry run, nothing was changed: 7 created/);
        assert.equal(to.objects.size, 0);
    });

    it("continue after a failure, and report it", async () => {
        await runExport();
        to.kinds.splice(
            to.kinds.findIndex(({ kind }) => kind === "Deployment"),
            1,
        );
        const { code, out } = await runImport();
        assert.equal(code, EXIT.failed);
        assert.match(
            out,
            /FAILED Deployment shop\/web: the cluster does not serve Deployment in apps\/v1\n6 created, 1 failed/,
        );
    });

    it("do not treat the objects of an unreachable API as deleted", async () => {
        await runExport();
        from.silent.add("metrics.example.org/v1");
        await assert.rejects(runExport(), /cannot list metrics\.example\.org\/v1: .*the earlier export was kept/);
        rmSync(directory(), { recursive: true });
        const { code, out } = await runExport();
        assert.equal(code, EXIT.unhealthy);
        assert.match(out, /NOT READ metrics\.example\.org\/v1: /);
    });

    it("preserve any string, number and key", async () => {
        from.isExact = to.isExact = true;
        const specs = await fc.sample(awkwardSpec, { seed: 29, numRuns: 150 });
        for (const [index, spec] of specs.entries())
            from.put({ ...SHOP[0]!, metadata: { name: `w${index}`, namespace: "shop" }, spec }, "kubectl");
        await runExport();
        assert.match((await runImport()).out, /\n157 created\n$/);
        for (const [index, spec] of specs.entries()) {
            const stored = to.objects.get(`/apis/example.org/v1/namespaces/shop/widgets/w${index}`);
            assert.equal(canonicalJson(stored?.["spec"]), canonicalJson(spec));
        }
    });

    it("do not write an unchanged object", async () => {
        await runExport({ namespace: ["other"] });
        to.put(namespace("other"), "pulumi");
        to.put(map("settings", "2", "other"), "pulumi");
        assert.equal((await runImport()).out, "2 unchanged\n");
        assert.deepEqual(to.applied, []);
    });

    it("report a field that the cluster stores differently", async () => {
        await runExport({ namespace: ["other"] });
        to.admit = (object) => (object.kind === "ConfigMap" ? { ...object, data: { a: "mutated" } } : object);
        const { code, out } = await runImport();
        assert.equal(code, EXIT.ok);
        assert.match(out, /DIFFERS ConfigMap other\/settings: .* \.data\.a\n2 created, 1 stored with differences/);
    });

    for (const message of [
        'failed to create typed patch object: .env: duplicate entries for key [name="A"]',
        "etcdserver: request is too large",
    ])
        it(`create an object if server-side apply fails with: ${message}`, async () => {
            await runExport({ namespace: ["other"] });
            to.applyError = message;
            assert.match((await runImport()).out, /\n2 created\n/);
            assert.equal(to.objects.size, 2);
        });

    it("import a Pod without its debug containers, and report that", async () => {
        to.kinds.unshift({ apiVersion: "v1", name: "pods", kind: "Pod", namespaced: true, verbs: [] });
        await runExport({ namespace: ["other"] });
        const spec = { containers: [], ephemeralContainers: [{ name: "debugger" }] };
        const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "web", namespace: "other" }, spec };
        writeFileSync(path.join(directory(), "pod.json"), JSON.stringify(pod));
        assert.match((await runImport()).out, /DIFFERS Pod other\/web: .* \.spec\.ephemeralContainers/);
        assert.deepEqual(to.objects.get("/api/v1/namespaces/other/pods/web")?.["spec"], { containers: [] });
    });

    it("keep replicas that no autoscaler will set again, and otherwise name the object in the summary", async () => {
        const web = from.objects.get("/apis/apps/v1/namespaces/shop/deployments/web")!;
        const managedFields = [{ manager: "helm" }, { manager: "kube-controller-manager", subresource: "scale" }];
        Object.assign(web.metadata, { managedFields });
        const text = () => readFileSync(path.join(directory(), "shop/deployments.apps/web.yaml"), "utf8");
        await runExport();
        assert.match(text(), /replicas: 2/);
        const autoscaler = { apiVersion: "autoscaling/v1", kind: "HorizontalPodAutoscaler" };
        from.kinds.push({
            ...autoscaler,
            name: "horizontalpodautoscalers",
            namespaced: true,
            verbs: ["create", "list"],
        });
        const spec = { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" } };
        from.put({ ...autoscaler, metadata: { name: "any", namespace: "shop" }, spec }, "helm");
        assert.match((await runExport()).out, /Fields left out\n.*\n +spec\.replicas .*\n +Deployment shop\/web\n/);
        assert.doesNotMatch(text(), /replicas/);
        const { omitted } = JSON.parse((await runExport({ json: true })).out);
        assert.deepEqual([omitted[0].field, omitted[0].objects], ["spec.replicas", ["Deployment shop/web"]]);
    });

    it("replace an export that was checked out with CRLF, but not one of a newer format", async () => {
        await runExport();
        const marker = path.join(directory(), "quorate-export.yaml");
        writeFileSync(marker, "secrets: false\r\n");
        assert.equal((await runExport()).code, EXIT.ok);
        writeFileSync(marker, "formatVersion: 2\nsecrets: false\n");
        await assert.rejects(runExport(), /formatVersion: is 2; this quorate reads 1/);
    });

    it("take paths from -f, and need at least one", async () => {
        const refusal = async (...args: readonly string[]) => {
            const { io, printed } = fakeIo();
            assert.equal(await run(["import", ...args], io), EXIT.usage);
            return printed().err;
        };
        const [empty, broken] = [path.join(parent, "empty.yaml"), path.join(parent, "broken.yaml")];
        writeFileSync(empty, "---\n");
        writeFileSync(broken, "kind: Pod\n");
        assert.match(
            await refusal("-f", broken, "-R", "--filename", empty),
            /broken\.yaml: line 1: apiVersion is missing/,
        );
        assert.match(await refusal("-f", empty), /empty\.yaml: no objects found/);
        assert.match(await refusal(), /missing path/);
    });

    it("write the same text for the same objects", async () => {
        await runExport();
        const texts = () => files().map((name) => readFileSync(path.join(directory(), name), "utf8"));
        const before = texts();
        await runExport();
        assert.deepEqual(texts(), before);
        assert.match(before.join("---\n"), /^apiVersion: v1\nkind: ConfigMap\nmetadata:\n {2}name: settings\n/m);
    });
});
