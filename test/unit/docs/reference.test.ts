import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import path from "node:path";
import { clusterFilePage } from "../../../docs/generate/clusterFile";
import { commandLinePage, commands } from "../../../docs/generate/commandLine";
import { allKeys, isGroup } from "../../../docs/generate/configuration";
import { REFERENCE, pages, pagesWithTables } from "../../../docs/generate/pages";
import { CLUSTER_FILE, CONFIGURATION } from "../../../docs/generate/stackSchema";
import { clusterInventory } from "../../../steps/cluster/inventory";
import { ConfigError } from "../../../model/configError";
import { refuseUnsafeChanges } from "../../../components/cluster/settings/recorded";
import { configWith } from "../model/sampleConfig";
import { read, root } from "./manualText";

describe("the reference", () => {
    let written: ReadonlyMap<string, string>;

    before(async function () {
        // TypeScript reads the types of the components' arguments.
        this.timeout(120_000);
        written = await pages();
    });

    it("is what `npm run docs` writes", () => {
        const stale = [...written].filter(([name, text]) => read(`${REFERENCE}/${name}`) !== text);
        assert.deepEqual(
            stale.map(([name]) => name),
            [],
            "run npm run docs",
        );
    });

    it("is followed by the generated tables of other pages", async () => {
        for (const [file, text] of await pagesWithTables()) {
            assert.match(text, /`etcd-leader-killed`/, file);
            assert.equal(read(file), text, "run npm run docs");
        }
    });

    it("has no page that is no longer generated", () => {
        const isGenerated = (name) => !read(`${REFERENCE}/${name}`).startsWith("# ");
        assert.deepEqual(
            readdirSync(path.join(root, REFERENCE)).filter(isGenerated).sort(),
            [...written.keys()].sort(),
        );
    });
});

describe("the reference of the command line", () => {
    it("describes a shared option once", () => {
        for (const flag of ["--stack <name>` .* read the cluster", "--probe-ingress <", "--json`"])
            assert.equal(commandLinePage().match(new RegExp(`^\\| \`${flag}`, "gm")).length, 1, flag);
    });

    it("names every option in its command's section", () => {
        const sections = commandLinePage().split(/^## /m);
        for (const command of commands()) {
            const title = `${command.parent.name()} ${command.name()}`;
            const section = sections.find((text) => text.split("\n")[0].endsWith(title));
            for (const { long } of command.options) assert.match(section, new RegExp(`${long}[ \`]`), title);
        }
    });
});

describe("the reference of the cluster file", () => {
    it("describes every key", () => {
        const undocumented = allKeys(CLUSTER_FILE).filter((key) => !isGroup(key) && !key.schema.description);
        assert.deepEqual(
            undocumented.map((key) => key.path),
            [],
            "add .describe() to the key's schema",
        );
    });

    it("omits no key, however the schema nests it", () => {
        const names = (node) =>
            node instanceof Object
                ? [...Object.keys(node.properties ?? {}), ...Object.values(node).flatMap(names)]
                : [];
        const listed = clusterFilePage()
            .match(/(?<=^\| `)[^`]+/gm)
            .flatMap((key) => key.split(/\W+/));
        assert.deepEqual(
            names(CLUSTER_FILE).filter((name) => !listed.includes(name)),
            [],
        );
    });
});

describe("the reference of the configuration", () => {
    const cluster = allKeys(CONFIGURATION["quorate:cluster"]).filter((key) => !isGroup(key));
    const workloads = allKeys(CONFIGURATION["quorate:workloads"]).filter((key) => !isGroup(key));

    it("describes every key", () => {
        const undocumented = [...cluster, ...workloads].filter(({ schema }) => !schema.description);
        assert.deepEqual(
            undocumented.map((key) => key.path),
            [],
        );
    });

    it("states for every cluster key whether it can be changed later", () => {
        const undocumented = cluster.filter(({ schema }) => schema.later === undefined);
        assert.deepEqual(
            undocumented.map((key) => key.path),
            [],
        );
    });

    it("marks as refused the keys that `pulumi up` refuses to change", () => {
        const changed = configWith((input) => {
            input.name = "other";
            input.versions = { ...input.versions, kubernetes: "v1.36.4", etcd: "3.6.9", containerd: "2.3.3" };
            const local = { localBalancer: true, localBalancerPort: 7444 };
            input.endpoint = { ...input.endpoint, ...local, address: "10.89.0.99", port: 7443 };
            const network = { pods: "10.200.0.0/16", services: "10.112.0.0/16", domain: "other.local" };
            input.network = { ...input.network, ...network, mode: "vxlan" };
            const worker = input.hosts.find(({ role }) => role === "worker")!;
            Object.assign(worker, { address: "10.89.0.98", role: "load-balancer" });
        });
        const otherwise = {
            ...changed,
            kubeProxy: { enabled: false },
            endpoint: { ...changed.endpoint, kind: "external" as const, placement: "control-planes" as const },
            etcd: { ...changed.etcd, topology: "external" as const },
        };
        const before = configWith((input) => (input.endpoint.localBalancer = true));
        assert.throws(
            () => refuseUnsafeChanges(otherwise, clusterInventory(before, "sha256:00")),
            (error) => {
                assert.ok(error instanceof ConfigError);
                const refused = error.problems.map((problem) => problem.path.replace(/\[\d+\]/, "[]"));
                const documented = cluster.filter(({ schema }) => schema.later === "refused").map((key) => key.path);
                assert.deepEqual(refused.sort(), documented.sort());
                return true;
            },
        );
    });
});
