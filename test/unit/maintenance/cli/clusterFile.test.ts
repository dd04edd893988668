import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { hostOfMember } from "../../../../maintenance/adapters/etcd/etcdViews";
import { readStackOutputs } from "../../../../maintenance/adapters/pulumi/stackOutputs";
import { readClusterFile } from "../../../../maintenance/adapters/readClusterFile";
import { outputsSource, userKubeconfig } from "../../../../maintenance/cli/clusterSource";
import { admitCommand } from "../../../../maintenance/cli/admitCommand";
import { program, run } from "../../../../maintenance/cli/main";
import { commandLine } from "../../../../maintenance/cli/proberProcess";
import { queryFailed, querySucceeded } from "../../../../maintenance/checks/facts/queryResult";
import { gatherFacts } from "../../../../maintenance/checks/facts/gatherFacts";
import { statusReport } from "../../../../maintenance/report/statusReport";
import { systemClock } from "../../../../maintenance/base/clock";
import { Duration } from "../../../../model/duration";
import { CLUSTER_FILE } from "../../../fakes/existingCluster";
import { fakeIo } from "../../../fakes/fakeIo";
import { observationPorts } from "../../../fakes/observationPorts";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { healthyFacts, observation, sampleMember } from "../../../fakes/sampleFacts";

describe("--cluster", () => {
    let directory: string;
    before(() => (directory = mkdtempSync(join(tmpdir(), "quorate-cluster-file-"))));
    after(() => rmSync(directory, { recursive: true, force: true }));

    function saveFile(content: string | Buffer, name = "cluster.yaml"): string {
        writeFileSync(join(directory, name), content);
        return join(directory, name);
    }

    async function quorate(...args: string[]) {
        const { io, printed } = fakeIo({ environment: { HOME: directory } });
        return { code: await run(args, io), ...printed() };
    }

    describe("reads a file", () => {
        it("as Windows saves it", () => {
            const expected = readClusterFile(saveFile(CLUSTER_FILE));
            const windows = `\uFEFF${CLUSTER_FILE.replaceAll("\n", "\r\n")}`;
            for (const content of [windows, Buffer.from(windows, "utf16le")])
                assert.deepEqual(readClusterFile(saveFile(content)), expected);
            assert.equal(expected.context, "admin@prod");
        });

        it("with a login for all hosts that one host overrides", () => {
            const text = `${CLUSTER_FILE.replace("192.0.2.31", "192.0.2.31, ssh: { user: ann }, outOfService: true")}ssh: { user: bob, port: "22" }\n`;
            const { hosts, outOfService } = readClusterFile(saveFile(text)).inventory;
            assert.deepEqual(
                hosts.map(({ ssh }) => ssh),
                [
                    { user: "bob", port: 22 },
                    { user: "ann", port: 22 },
                ],
            );
            assert.deepEqual(outOfService, ["w1.example.org"]);
        });

        for (const [what, text, message] of [
            ["a newer format", "formatVersion: 2\nother: shape\n", /formatVersion: is 2; this quorate reads 1/],
            ["the output of a failed discovery", "", /is empty; create it with `quorate discover --save FILE`/],
            ["a kubeconfig", "kind: Config\nclusters: []\n", /is a kubeconfig; pass it with --kubeconfig/],
            ["a stack's outputs", '{"inventory": {}}', /pass it with --outputs/],
            [
                "broken YAML, without quoting it",
                "a: b\nkey: secret: x\n",
                /line 2: is not valid YAML \([a-z ]+\); fix that line$/,
            ],
            ["a wrong snapshot key", `${CLUSTER_FILE}snapshots: { recipients: [x] }\n`, /snapshots\.recipients\[0\]/],
            ["a repeated address", CLUSTER_FILE.replace(".31", ".21"), /hosts\[1\]\.address: .* is already hosts\[0\]/],
            [
                "a file that ends before its load balancers",
                `${CLUSTER_FILE}  - { name: lb1, role: load-balancer, address: 192.0.2.11 }\n`,
                /balancers: lacks the load balancer lb1/,
            ],
            [
                "two mistakes at once",
                CLUSTER_FILE.replace("context", "Context").replace("w1.example.org", "../w1"),
                /2 problems[^]*"\.\.\/w1" is not a name[^]*did you mean "context"/,
            ],
        ] as const) {
            it(`and explains ${what}`, () => assert.throws(() => readClusterFile(saveFile(text)), message));
        }
    });

    it("refuses unsupported commands with the tool that owns them", async () => {
        const path = saveFile(CLUSTER_FILE.replace("kubeadm", "kubespray"));
        for (const [args, message] of [
            [["upgrade"], /^quorate: upgrade refused: kubespray created prod; .*--packages; .*upgrade-cluster\.yml\n$/],
            [["reconcile"], /Kubespray's playbooks/],
        ] as const) {
            // Even if a refusal is removed later, the built-in SSH client connects to no host without its key.
            const { code, err } = await quorate(...args, "--cluster", path, "--ssh", "builtin");
            assert.match(err, message);
            assert.equal(code, 4);
        }
    });

    it("admits a package upgrade", () => {
        const upgrade = program(fakeIo().io).commands.find((command) => command.name() === "upgrade")!;
        upgrade.parseOptions(["--cluster", saveFile(CLUSTER_FILE), "--packages", "all", "--json"]);
        assert.doesNotThrow(() => admitCommand(upgrade));
    });

    it("is read once, so that a command works on the cluster that was admitted", async () => {
        const status = program(fakeIo().io).commands.find((command) => command.name() === "status")!;
        const path = saveFile(CLUSTER_FILE);
        status.parseOptions(["--cluster", path]);
        admitCommand(status);
        rmSync(path);
        assert.deepEqual(await readStackOutputs(outputsSource(status.opts())), readClusterFile(saveFile(CLUSTER_FILE)));
    });

    it("explains where to get a kubeconfig", async () => {
        const { code, err } = await quorate(
            "export",
            join(directory, "out"),
            "--cluster",
            saveFile(CLUSTER_FILE),
            "--kubeconfig",
            saveFile("a: b", "other"),
        );
        assert.match(err, /is not a kubeconfig; copy \/etc\/kubernetes\/admin\.conf from a control plane/);
        assert.equal(code, 2);
    });

    it("excludes --stack, and is passed to the prober", async () => {
        assert.match((await quorate("status", "--cluster", "a", "--stack", "b")).err, /cannot be used with/);
        assert.match(commandLine("run", "out", { cluster: "cluster.yaml" }).join(" "), /--cluster cluster\.yaml/);
    });

    it("finds the kubeconfig as kubectl does, and prefers the file's context", () => {
        const context = (name: string) =>
            `contexts: [{ name: ${name}, context: { cluster: c } }]\ncurrent-context: ${name}\n`;
        mkdirSync(join(directory, ".kube"));
        saveFile(context("home"), ".kube/config");
        assert.equal(userKubeconfig({}, { HOME: directory }, "prod").context, "home");
        const cluster = "clusters: [{ name: c, cluster: { certificate-authority: ca.crt } }]\n";
        const paths = [
            saveFile(context("test"), "first"),
            join(directory, "missing"),
            saveFile(context("prod") + cluster, "second"),
        ];
        const environment = { HOME: directory, KUBECONFIG: paths.join(delimiter) };
        assert.equal(userKubeconfig({}, environment).context, "test");
        assert.equal(userKubeconfig({ context: "other" }, environment, "prod").context, "other");
        const source = userKubeconfig({}, environment, "prod");
        assert.equal(source.context, "prod");
        assert.equal(JSON.parse(source.text).clusters[0].cluster["certificate-authority"], join(directory, "ca.crt"));
    });

    describe("in quorate status", () => {
        const inventory = { ...sampleInventory(), installer: "kubeadm" as const };

        it("reports differences, and advises nothing that is refused", () => {
            const fileDifferences = [
                { subject: "w9", found: "this worker node is not in the file", affectsData: false },
            ];
            const withoutMembers = ({ etcd }) => ({
                fileDifferences,
                etcd: { ...etcd, members: { cp1: querySucceeded([sampleMember("cp1")]) } },
            });
            const advice = (of) => JSON.stringify(statusReport(observation(withoutMembers, of)).findings);
            assert.match(advice(sampleInventory()), /pulumi up/);
            assert.doesNotMatch(advice(inventory), /pulumi/);
            assert.match(advice(inventory), /"check":"cluster-file".*w9: this worker node is not in the file/);
        });

        it("names a missing control plane as the cause of what etcd reports", () => {
            const found = "this control-plane node is not in the file";
            const change = ({ etcd }) => ({
                fileDifferences: [{ subject: "cp9", found, affectsData: true }],
                etcd: { ...etcd, members: { cp1: querySucceeded([sampleMember("cp1")]) } },
            });
            const [first, ...others] = statusReport(observation(change, inventory)).findings;
            const ofEtcd = others.filter(({ check }) => check.startsWith("etcd-"));
            assert.equal(first!.check, "cluster-file");
            assert.ok(ofEtcd.length > 0 && ofEtcd.every(({ causedBy }) => causedBy?.subject === "cp9"));
        });

        it("advises updating the file, and no fence, for a lost host that a recovery has removed from etcd", () => {
            const advice = (members, of = inventory) => {
                const change = ({ etcd, units }) => ({
                    units: { ...units, cp2: queryFailed("no route to host") },
                    etcd: { ...etcd, members: { cp1: querySucceeded(members.map((name) => sampleMember(name))) } },
                });
                return statusReport(observation(change, of)).findings.find(({ subject }) => subject === "cp2").next;
            };
            assert.match(advice(["cp1"]), /keep it off.*`quorate discover --save FILE`.*join it again with kubeadm/);
            assert.match(advice(["cp1"], sampleInventory()), /replace it in `hosts` and run `pulumi up`/);
            for (const of of [inventory, sampleInventory()]) assert.doesNotMatch(advice(["cp1"], of), /fence/);
            assert.match(advice(["cp1", "cp2", "cp3"]), /`quorate fence cp2 --is-off`/);
        });

        it("expects the endpoint's name in certificates, and does not resolve it", async () => {
            const named = { ...inventory, endpoint: { ...inventory.endpoint, name: "api.example.org" } };
            const ports = observationPorts(named, healthyFacts(named));
            const dialed = new Map<string, string>();
            const readiness: typeof ports.components.readiness = (path) => {
                dialed.set(path.address, path.identity);
                return ports.components.readiness(path);
            };
            await gatherFacts(
                named,
                { ...ports, components: { readiness } },
                { timeout: Duration.seconds(60), clock: systemClock },
            );
            assert.equal(dialed.get(named.endpoint.address), "api.example.org");
            assert.ok(!dialed.has("api.example.org"));
        });

        it("matches a member by a peer URL with a DNS name", () => {
            const peerUrl = "https://etcd-1.example.org:2380";
            const dotted = readClusterFile(
                saveFile(CLUSTER_FILE.replace("192.0.2.21", `192.0.2.21, etcd: { peerUrl: "${peerUrl}" }`)),
            );
            assert.equal(
                hostOfMember(dotted.inventory, sampleMember("cp1", { peerUrls: [peerUrl] })),
                "cp1.example.org",
            );
        });
    });
});
