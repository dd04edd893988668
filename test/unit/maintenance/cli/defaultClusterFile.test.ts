import assert from "node:assert/strict";
import { chownSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { run } from "../../../../maintenance/cli/main";
import { CLUSTER_FILE } from "../../../fakes/existingCluster";
import { fakeIo } from "../../../fakes/fakeIo";
import { sampleInput } from "../../model/sampleConfig";

describe("./cluster.yaml", () => {
    const start = process.cwd();
    let directory;
    beforeEach(() => {
        directory = realpathSync(mkdtempSync(join(tmpdir(), "quorate-default-")));
        process.chdir(directory);
        // Commands stop at this key, before they connect to anything.
        writeFileSync("cluster.yaml", `${CLUSTER_FILE}misspelled: true\n`);
    });
    afterEach(() => {
        process.chdir(start);
        delete process.env.QUORATE_OUTPUTS;
        rmSync(directory, { recursive: true });
    });

    async function quorate(line, change = {}) {
        const { io, printed } = fakeIo({ environment: { HOME: directory }, ...change });
        return { code: await run(line.split(" "), io), ...printed() };
    }

    it("is used, and named, if nothing else selects a cluster", async () => {
        for (const line of [
            "reboot --yes",
            "status --context a",
            "etcd defrag",
            "doctor",
            "doctor pod a --context a",
            "doctor -f app.yaml -n shop",
            "export",
        ]) {
            const { err } = await quorate(line);
            assert.ok(err.startsWith(`quorate: using the cluster file ${directory}/cluster.yaml\n`), `${line}: ${err}`);
            assert.match(err, /misspelled/);
        }
    });

    it("changes nothing for a command line that worked without it", async () => {
        for (const [line, expected] of [
            ["reboot --outputs missing.json", /--outputs missing.json/],
            ["reboot --cluster other.yaml", /--cluster other.yaml/],
            ["export --kubeconfig missing", /--kubeconfig missing/],
            ["import x --context missing", /^quorate: /],
            ["doctor --kubeconfig missing", /--kubeconfig missing/],
            ["doctor -n shop", /no kubeconfig at/],
            ["reboot --cwd .", /one is needed/],
            ["drill --list", /^$/],
        ]) {
            const { err } = await quorate(line);
            assert.match(err, expected, line);
            assert.doesNotMatch(err, /using the cluster file/, line);
        }
        process.env.QUORATE_OUTPUTS = "missing.json";
        assert.match((await quorate("reboot")).err, /^quorate: [^]*--outputs missing.json/);
    });

    it("is ignored if it is another tool's", async () => {
        writeFileSync("cluster.yaml", "apiVersion: eksctl.io/v1alpha5\nkind: ClusterConfig\n");
        assert.match((await quorate("doctor")).err, /no kubeconfig at/);
        assert.match((await quorate("status")).err, /one is needed/);
    });

    it("is refused if it belongs to another user @slow", async () => {
        chownSync("cluster.yaml", 4711, 4711);
        const { code, err } = await quorate("reboot");
        assert.equal(code, 2);
        assert.match(err, /cluster.yaml: belongs to another user.*--cluster cluster.yaml/);
    });

    it("supplies the hosts to complete, unless the command line or a variable selects another cluster", async () => {
        const hosts = async (line, environment = {}) => {
            const readStdin = async () => line.replaceAll(" ", "\n");
            const { out, err } = await quorate("completion bash --hosts", { readStdin, environment });
            return (out + err).trim().replaceAll("\n", " ");
        };
        assert.equal(await hosts("quorate reboot"), "");
        writeFileSync("cluster.yaml", CLUSTER_FILE);
        assert.equal(await hosts("quorate reboot --yes w"), "cp1.example.org w1.example.org");
        writeFileSync("other.yaml", CLUSTER_FILE.replace("w1.", "w2."));
        for (const option of [
            "--cluster other.yaml",
            "--cluster = other.yaml",
            "--cluster=other.yaml",
            "--cluster ~/other.yaml",
        ])
            assert.match(
                await hosts(`quorate drain ${option}`, { HOME: directory, QUORATE_STACK: "prod" }),
                /w2/,
                option,
            );
        const cluster = { ...sampleInput(), hosts: [{ name: "lb1" }, { name: "$(reboot)" }] };
        writeFileSync("Pulumi.yaml", "name: quorate\nruntime: nodejs\n");
        writeFileSync("Pulumi.prod.yaml", stringify({ config: { "quorate:cluster": cluster } }));
        assert.equal(await hosts("quorate drain", { QUORATE_STACK: "prod" }), "lb1");
    });
});
