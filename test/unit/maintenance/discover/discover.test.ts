import assert from "node:assert/strict";
import { parse } from "yaml";
import { openApiCaller } from "../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readKubeconfig } from "../../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { OtherMachineError } from "../../../../maintenance/adapters/ssh/remote";
import { admitCommand } from "../../../../maintenance/cli/admitCommand";
import { program } from "../../../../maintenance/cli/main";
import { matchedRemote, REFUSES, requireMatch } from "../../../../maintenance/cli/matchClusterFile";
import { compareWithCluster } from "../../../../maintenance/discover/differences";
import { discover } from "../../../../maintenance/discover/discover";
import { identifyingRemote } from "../../../../maintenance/discover/identifyingRemote";
import { describeEndpoint } from "../../../../maintenance/adapters/loadBalancers/design";
import { Duration } from "../../../../model/duration";
import { type Responses, startApiServer, type TestApiServer } from "../../../fakes/apiServer";
import { readAsCommands, withClusterFile } from "../../../fakes/discoveredFile";
import { BALANCER_SCRIPTS, ExistingCluster, KUBEADM_API, KUBEADM_ETCD, machine } from "../../../fakes/existingCluster";
import { fakeIo } from "../../../fakes/fakeIo";
import { shownKubeVip } from "../../../fakes/kubeVip";
import { testCa, type TestCa } from "../../../fakes/testCertificates";
import { fenced } from "../../docs/manualText";
import { podObject, writingTo } from "../../../fakes/podObjects";

const timeout = Duration.seconds(60);
const CONFIG_MAPS = "/api/v1/namespaces/kube-system/configmaps";

describe("a cluster of another installer", () => {
    const answers: Record<string, Responses[string]> = {};
    let ca: TestCa;
    let server: TestApiServer;
    let cluster: ExistingCluster;

    before(async () => {
        ca = testCa();
        server = await startApiServer(ca, answers);
    });
    after(() => server.close());
    beforeEach(() => {
        cluster = new ExistingCluster(ca.pem);
    });

    function open(other: Responses = {}) {
        Object.assign(answers, cluster.answers(), other);
        const settings = { server: server.url, "certificate-authority-data": btoa(ca.pem) };
        const text = JSON.stringify({
            clusters: [{ name: "c", cluster: settings }],
            contexts: [{ name: "c", context: { cluster: "c" } }],
        });
        const access = readKubeconfig({ subject: "test", text, context: "c" });
        return { access, api: openApiCaller(access, [server.url], timeout) };
    }

    async function runDiscovery({ destinations = {}, balancers = [] as string[], other = {} } = {}) {
        const login = { remote: cluster, ssh: {}, destinations, timeout };
        const { api, access } = open(other);
        const found = await discover({ api, access, login, balancers, context: "kubernetes-admin@kubernetes" });
        const saved = readAsCommands(found.text);
        const { differences, apiFailure } = await compareWithCluster(saved, {
            remote: cluster,
            api: () => api,
            timeout,
        });
        assert.deepEqual([differences, apiFailure], [[], undefined]);
        return { ...found, file: parse(found.text), saved };
    }

    describe("when it is discovered", () => {
        it("becomes the short file that the guide shows", async () => {
            const { text, warnings } = await runDiscovery();
            const shown = fenced("docs/guide/existing-cluster.md", "cluster file");
            assert.equal(text.replace(/sha256:\w+/, "sha256:..."), shown);
            assert.deepEqual(warnings, []);
        });

        it("suggests the entries for its local data as comments, which only the operator turns into consent", async () => {
            const { name: node } = cluster.machines.find(({ role }) => role === "worker");
            const items = [podObject({ name: "db-0", owner: "Deployment/db", node }, writingTo("index"))];
            const { text, saved, warnings } = await runDiscovery({ other: { "/api/v1/pods": { body: { items } } } });
            assert.equal(saved.disposable, undefined);
            assert.match(warnings.join(), /listed in `disposable`: shop\/db\/index$/);
            assert.match(text, /^# {3}- shop\/db\/index # Deployment shop\/db on .* emptyDir index at \/index/m);
            const uncommented = text.replace(/^# (?=disposable:| {2}- )/gm, "");
            assert.deepEqual(readAsCommands(uncommented).disposable, ["shop/db/index"]);
        });

        it("saves the user and port of a destination", async () => {
            const { file } = await runDiscovery({
                destinations: { "cp1.example.org": "ops@192.0.2.21", "cp2.example.org": "ssh://192.0.2.22:2222" },
            });
            assert.deepEqual(
                file.hosts.slice(0, 2).map(({ ssh }) => ssh),
                [{ user: "ops" }, { port: 2222 }],
            );
        });

        it("uses a destination's port for every command", async () => {
            const exec = cluster.exec.bind(cluster);
            const ports = new Set();
            cluster.exec = (host, command) => {
                if (host.address === "192.0.2.21") ports.add(host.ssh.port);
                return exec(host, command);
            };
            await runDiscovery({ destinations: { "cp1.example.org": "ssh://192.0.2.21:2222" } });
            assert.deepEqual([...ports], [2222]);
        });

        it("records kube-vip as the endpoint", async () => {
            const exec = cluster.exec.bind(cluster);
            const shown = { code: 0, stdout: shownKubeVip("cp1"), stderr: "" };
            cluster.exec = async (host, command) => (command.includes("show-kube-vip") ? shown : exec(host, command));
            const { file, saved } = await runDiscovery();
            assert.deepEqual(file.balancers, { kubeVip: { controlPlane: true, services: false } });
            assert.equal(saved.endpoint.kind, "kube-vip");
        });

        for (const [design, scripts] of Object.entries(BALANCER_SCRIPTS))
            for (const names of [["lb1", "lb2"], ["lb1"], ["cp1", "lb1"], ["cp1", "cp2", "cp3"], ["w1", "lb1"]])
                it(`records ${design} on ${names.join(", ")}`, async () => {
                    cluster.machines.push(machine("lb1", 11, "load-balancer"), machine("lb2", 12, "load-balancer"));
                    const machines = names.map((name) => Object.assign(cluster.machine(name), { scripts }));
                    const { saved } = await runDiscovery({ balancers: machines.map(({ address }) => address) });
                    assert.ok(describeEndpoint(saved).startsWith(`${design} on ${names.length} host`));
                    assert.deepEqual(
                        saved.loadBalancers.map(({ host }) => host),
                        machines.map(({ name }) => name),
                    );
                });

        it("gives every host a layout, and each control plane a member", async () => {
            const { saved } = await runDiscovery();
            assert.ok(saved.hosts.every(({ layout }) => layout?.runtimeUnit === "containerd"));
            assert.equal(saved.etcd.topology, "stacked");
            assert.deepEqual(saved.etcd.members[0], {
                name: "cp1.example.org",
                host: "cp1.example.org",
                clientUrl: "https://192.0.2.21:2379",
                peerUrl: "https://192.0.2.21:2380",
            });
        });

        it("records Kubespray's paths, etcd unit, member names and DNS Service", async () => {
            const ssl = "/etc/ssl/etcd/ssl";
            for (const index of [1, 2, 3]) {
                cluster.machine(`cp${index}`).prints = {
                    ...{ api: "yes", "api.client-ca-file": "/etc/kubernetes/ssl/ca.crt" },
                    ...{ etcd: "yes", "etcd.unit": "etcd", "etcd.data-dir": "/var/lib/etcd", member: `etcd${index}` },
                    "etcd.ETCDCTL_CACERT": `${ssl}/ca.pem`,
                    "etcd.ETCDCTL_CERT": `${ssl}/admin-cp${index}.pem`,
                    "etcd.ETCDCTL_KEY": `${ssl}/admin-cp${index}-key.pem`,
                };
            }
            cluster.machine("w1").nodeInfo = { containerRuntimeVersion: "cri-o://1.36.0" };
            cluster.kubeadm.controlPlaneEndpoint = "lb-apiserver.kubernetes.local:8383";
            cluster.names = { "lb-apiserver.kubernetes.local": "192.0.2.10" };
            cluster.kubeadm.networking.serviceSubnet = "fd85::/116,10.233.0.0/18";
            cluster.dnsServices = { "a-kube-dns-upstream": "10.233.0.9", coredns: "10.233.0.3" };
            const { file } = await runDiscovery();
            assert.equal(file.installer, "kubespray");
            assert.deepEqual(file.endpoint, {
                address: "192.0.2.10",
                name: "lb-apiserver.kubernetes.local",
                port: 8383,
            });
            assert.equal(file.network.services, "10.233.0.0/18");
            assert.deepEqual(file.network.dnsService, { name: "coredns", address: "10.233.0.3" });
            assert.deepEqual(file.hosts[1].etcd, { name: "etcd2" });
            assert.deepEqual(file.hosts[1].layout, {
                pkiDirectory: "/etc/kubernetes/ssl",
                etcdUnit: "etcd",
                etcdCaFile: `${ssl}/ca.pem`,
                etcdCertFile: `${ssl}/admin-cp2.pem`,
                etcdKeyFile: `${ssl}/admin-cp2-key.pem`,
            });
            assert.deepEqual(file.hosts[3].layout, { runtimeUnit: "crio" });
        });

        it("uses a control plane's address if the endpoint is on loopback", async () => {
            cluster.kubeadm.controlPlaneEndpoint = "localhost:6443";
            cluster.names = { localhost: "127.0.0.1" };
            assert.deepEqual((await runDiscovery()).file.endpoint, { address: "192.0.2.21" });
        });

        it("finds external etcd through the API servers' flags", async () => {
            const prints = { ...KUBEADM_API, "api.etcd-servers": "https://etcd-a:2379" };
            for (const name of ["cp1", "cp2", "cp3"]) cluster.machine(name).prints = prints;
            const listens = { "etcd.listen-client-urls": "https://192.0.2.41:2379" };
            cluster.machines.push(machine("e1", 41, "etcd", { ...KUBEADM_ETCD, ...listens }));
            cluster.names = { "etcd-a": "192.0.2.41" };
            const { file, saved } = await runDiscovery();
            const layout = { etcdEndpoint: "https://192.0.2.41:2379" };
            assert.deepEqual(file.hosts[4], { name: "e1.example.org", role: "etcd", address: "192.0.2.41", layout });
            assert.deepEqual([saved.etcd.topology, saved.etcd.members.length], ["external", 1]);
        });

        for (const [title, members, servers] of [
            ["two control planes and a worker", ["cp1", "cp2", "w1"], [21, 22, 31]],
            ["a worker that no API server names", ["cp1", "cp2", "w1"], []],
            ["one of two control planes", ["cp2"], [22]],
            ["a worker alone", ["w1"], [31]],
            ["a control plane, a worker and a host that is not a node", ["cp1", "w1", "e1"], [21]],
        ] as const) {
            it(`finds etcd members on ${title}`, async () => {
                const urls = servers.map((last) => `https://192.0.2.${last}:2379`).join() || "https://127.0.0.1:2379";
                const api = { ...KUBEADM_API, "api.etcd-servers": urls };
                cluster.machines = [
                    ...[1, 2].map((index) => machine(`cp${index}`, 20 + index, "control-plane", { ...api })),
                    ...[1, 2].map((index) => machine(`w${index}`, 30 + index, "worker")),
                    machine("e1", 41, "etcd"),
                ];
                for (const name of members)
                    Object.assign(cluster.machine(name).prints, KUBEADM_ETCD, { "etcd.unit": "etcd", member: name });
                const { saved } = await runDiscovery();
                const hosts = members.map((name) => `${name}.example.org`);
                assert.deepEqual(
                    saved.etcd.members.map(({ name, host }) => [name, host]),
                    members.map((name, index) => [name, hosts[index]]),
                );
                assert.deepEqual(
                    saved.hosts.filter(({ layout }) => layout?.etcdUnit === "etcd").map(({ name }) => name),
                    hosts,
                );
            });
        }

        it("prefers a node's name as the SSH destination, unless that reaches another machine", async () => {
            cluster.machine("cp1").reachedAt.push("cp1.example.org", "cp2.example.org");
            cluster.machine("cp3").reachedAt = ["third"];
            const { file } = await runDiscovery({ destinations: { "cp3.example.org": "third" } });
            assert.deepEqual(
                file.hosts.map(({ ssh }) => ssh?.address),
                ["cp1.example.org", undefined, "third", undefined],
            );
        });

        it("keeps an unreachable worker, with a warning and the same kind of SSH destination as the others", async () => {
            for (const each of cluster.machines) each.reachedAt = each.role === "worker" ? [] : [each.name];
            const { text, warnings, saved } = await runDiscovery();
            assert.equal(saved.hosts[3].ssh.address, "w1.example.org");
            assert.match(text, /# SSH did not reach this host.*\n.*w1\.example\.org/);
            assert.match(warnings.join(), /w1\.example\.org: no route to host; 192\.0\.2\.31: no route to host/);
            assert.equal(saved.outOfService, undefined);
        });

        const refusals: [string, () => unknown, RegExp][] = [
            ["k3s", () => (cluster.machine("cp1").nodeInfo = { kubeletVersion: "v1.36.3+k3s1" }), /k3s manages/],
            ["RKE2", () => (cluster.machine("cp1").nodeInfo = { kubeletVersion: "v1.36.3+rke2r1" }), /RKE2 manages/],
            ["Talos", () => (cluster.machine("cp1").nodeInfo = { osImage: "Talos (v1.11.0)" }), /Talos manages/],
            ["EKS", () => (cluster.machine("w1").nodeInfo = { kubeletVersion: "v1.36.3-eks-1a2b" }), /EKS manages/],
            [
                "Cluster API",
                () => (cluster.machine("w1").annotations = { "cluster.x-k8s.io/machine": "w1" }),
                /Cluster API manages node w1/,
            ],
            ["quorate's own hosts", () => (cluster.machine("cp2").prints["own"] = "yes"), /pass --stack/],
            [
                "an unreachable control plane",
                () => (cluster.machine("cp2").reachedAt = []),
                /not reach cp2.*--ssh-user/,
            ],
            [
                "a control plane whose address leads to another machine",
                () => cluster.machine("cp1").reachedAt.push("192.0.2.22"),
                /192\.0\.2\.22 is cp1\.example\.org, whose boot ID is not the node's/,
            ],
            ["a control plane without etcd", () => (cluster.machine("cp3").prints = KUBEADM_API), /cp3.* runs no etcd/],
            [
                "an etcd with a configuration file",
                () => delete cluster.machine("cp1").prints["etcd.data-dir"],
                /--config-file/,
            ],
            [
                "a member on no host",
                () => cluster.staleMembers.push("https://192.0.2.9:2380"),
                /192\.0\.2\.9:2380 is on none.*keep every healthy member.*only if it is permanently lost/s,
            ],
            [
                "a stopped member on a worker, without the advice to remove it",
                () => cluster.staleMembers.push(`https://${cluster.machine("w1").address}:2380`),
                /^(?!.*remove).*w1.example.org runs no etcd member.*keep the member/s,
            ],
            [
                "a path with shell syntax",
                () => (cluster.machine("cp1").prints["etcd.data-dir"] = "/var/lib/$(id)"),
                /hosts\[0\]\.layout\.etcdDataDirectory: .* is not an absolute path/,
            ],
        ];
        for (const [what, arrange, message] of refusals) {
            it(`is refused for ${what}`, async () => {
                arrange();
                await assert.rejects(runDiscovery(), message);
            });
        }

        it("is refused if it has quorate's inventory, or no kubeadm configuration", async () => {
            const record = { [`${CONFIG_MAPS}/quorate-inventory`]: { body: { data: {} } } };
            await assert.rejects(runDiscovery({ other: record }), /quorate created this cluster; pass --stack/);
            const missing = { [`${CONFIG_MAPS}/kubeadm-config`]: { status: 404, body: {} } };
            await assert.rejects(runDiscovery({ other: missing }), /no usable ConfigMap kubeadm-config/);
        });

        it("keeps the IPv6 addresses of etcd and DNS on a cluster that has IPv6 first", async () => {
            for (const [index, { address, prints }] of cluster.machines.slice(0, 3).entries())
                Object.assign(prints, {
                    ...{ ipv6: `fd00::${index + 1}=${address}`, "member.host": `[fd00::${index + 1}]` },
                    ...{
                        "api.advertise-address": `fd00::${index + 1}`,
                        "etcd.listen-client-urls": "https://[::1]:2379",
                    },
                });
            cluster.dnsServices = { "kube-dns": "fd00:96::a" };
            const { file } = await runDiscovery();
            assert.equal(file.network.dnsService.address, "fd00:96::a");
            const { address, etcd, layout } = file.hosts[0];
            assert.deepEqual(
                [address, etcd.peerUrl, layout.etcdEndpoint],
                ["192.0.2.21", "https://[fd00::1]:2380", "https://[::1]:2379"],
            );
        });

        it("names load balancers as the operator does, or by address if they have one hostname", async () => {
            for (const last of [11, 12])
                cluster.machines.push({
                    ...machine(`lb${last}`, last, "load-balancer"),
                    reachedAt: [`lb${last}`, `192.0.2.${last}`],
                });
            for (const each of cluster.machines) each.prints = { ...each.prints, hostname: "debian" };
            const named = (...balancers) => runDiscovery({ balancers });
            await assert.rejects(named("lb11"), /lb11 runs no HAProxy/);
            await assert.rejects(named("192.0.2.11", "192.0.2.12"), /192\.0\.2\.1\d runs no HAProxy/);
        });

        it("is refused for a --balancer without HAProxy, but not for one that is a node", async () => {
            cluster.machines.push(machine("lb1", 11, "load-balancer"));
            await assert.rejects(runDiscovery({ balancers: ["192.0.2.11"] }), /lb1\.example\.org runs no HAProxy/);
            assert.equal((await runDiscovery({ balancers: ["192.0.2.21"] })).file.hosts.length, 4);
        });
    });

    describe("when it is compared with its file", () => {
        async function compareAfter(change: () => unknown, other: Responses = {}) {
            const { saved } = await runDiscovery();
            change();
            const { api } = open(other);
            return compareWithCluster(saved, { remote: cluster, api: () => api, timeout });
        }

        it("has no difference while a control plane is down", async () => {
            assert.deepEqual((await compareAfter(() => (cluster.machine("cp2").reachedAt = []))).differences, []);
        });

        it("has no difference if the Node of a fenced host was deleted", async () => {
            const entry = {
                by: "ann",
                reason: "",
                since: "",
                runId: "",
                bootId: "",
                unready: [],
                downIn: [],
                notes: {},
            };
            const data = { hosts: JSON.stringify({ "cp2.example.org": entry }) };
            const other = { "/api/v1/namespaces/kube-system/configmaps/quorate-drained": { body: { data } } };
            const { differences } = await compareAfter(() => cluster.machines.splice(1, 2), other);
            assert.deepEqual(
                differences.map(({ subject }) => subject),
                ["cp3.example.org"],
            );
        });

        it("refuses a run for replaced workers, but only warns in a restore and a resume", async () => {
            const comparison = await compareAfter(() => cluster.machines.splice(3, 1, machine("w2", 32, "worker")));
            const { io, printed } = fakeIo();
            assert.throws(
                () => requireMatch("reboot", comparison, REFUSES.all, io),
                /w2\.example\.org: this worker node is not in the file; w1\.example\.org: .* no such node; .*quorate discover/,
            );
            for (const refuses of [REFUSES.data, REFUSES.none]) requireMatch("reboot", comparison, refuses, io);
            assert.equal(printed().err.match(/warning: w2/g)?.length, 2);
        });

        for (const [what, name, change, refuses, message] of [
            ["another machine", "cp1", { "api.advertise-address": "192.0.2.99" }, "none", /is at 192\.0\.2\.99/],
            ["another layout", "cp1", { "etcd.data-dir": "/data" }, "data", /etcdDataDirectory/],
            ["another worker", "w1", { addresses: "192.0.2.99" }, "data", /without the address/],
            ["a machine without addresses", "w1", { addresses: "" }, "data", /cannot be identified/],
        ] as const)
            it(`sends no command to ${what} after its identity query has timed out`, async () => {
                const { saved: inventory } = await runDiscovery();
                const host = inventory.hosts.find((each) => each.name.startsWith(name));
                const { prints } = cluster.machine(name);
                cluster.machine(name).prints = { ...prints, ...change };
                let [isSlow, changes] = [true, 0];
                const exec = async (to, command) => {
                    if (command === "change") return changes++;
                    return isSlow ? Promise.reject(new Error("timed out")) : cluster.exec(to, command);
                };
                const options = { timeout, kubeconfig: "/dev/null" };
                const remote = await matchedRemote({ inventory }, { exec }, options, fakeIo().io, REFUSES[refuses]);
                await assert.rejects(remote.exec(host, "change"), /timed out/);
                isSlow = false;
                await assert.rejects(remote.exec(host, "change"), message);
                cluster.machine(name).prints = prints;
                await remote.exec(host, "change");
                assert.equal(changes, 1);
            });

        for (const name of ["reboot", "snapshot create"])
            it(`names the command that it refuses: ${name}`, async () => {
                const { text } = await runDiscovery();
                cluster.machine("cp1").prints["etcd.data-dir"] = "/data";
                const { io } = fakeIo();
                const command = name
                    .split(" ")
                    .reduce((parent, word) => parent.commands.find((each) => each.name() === word), program(io));
                withClusterFile(text, (path) => {
                    command.parseOptions(["--cluster", path, "--kubeconfig", "/dev/null"]);
                    admitCommand(command);
                });
                const options = command.opts();
                await assert.rejects(matchedRemote(options.clusterFile, cluster, options, io, REFUSES.data), {
                    message: new RegExp(`^${name} refused: the cluster file does not match`),
                });
            });

        it("lets a recovery skip a host of another cluster, and sends nothing to that host", async () => {
            const { saved: inventory } = await runDiscovery();
            cluster.machine("cp2").prints["root-ca"] = btoa(testCa().pem);
            const options = { timeout, kubeconfig: "/dev/null", commandName: "recover" };
            const remote = await matchedRemote({ inventory }, cluster, options, fakeIo().io, REFUSES.data);
            await remote.exec(inventory.hosts[0], "change");
            await assert.rejects(remote.exec(inventory.hosts[1], "change"), OtherMachineError);
        });

        it("identifies a worker behind NAT by its boot ID", async () => {
            const { saved: inventory } = await runDiscovery();
            const comparison = await compareAfter(() => (cluster.machine("w1").prints = { addresses: "10.0.0.5" }));
            const ssh = { exec: cluster.exec.bind(cluster), connect: async () => "connected" };
            const remote = identifyingRemote(ssh, { inventory, comparison, timeout, refuses: REFUSES.all });
            assert.equal(await remote.connect(inventory.hosts.at(-1), 10248), "connected");
        });

        it("reports a changed address", async () => {
            const { differences } = await compareAfter(() => (cluster.machine("w1").address = "192.0.2.99"));
            assert.match(differences[0]!.found, /192\.0\.2\.99, but 192\.0\.2\.31/);
        });

        it("refuses a restore if SSH reaches another host, even while its API server is down", async () => {
            const foundOn = async (change: object) => {
                cluster = new ExistingCluster(ca.pem);
                const { differences } = await compareAfter(() => Object.assign(cluster.machine("cp1"), change));
                return differences.flatMap(({ found, affectsData }) => (affectsData ? [found] : [])).join();
            };
            const advertising = (address: string) => ({ prints: { "manifest.advertise-address": address } });
            assert.match(await foundOn(advertising("192.0.2.22")), /API server is at 192\.0\.2\.22/);
            assert.match(await foundOn({ address: "192.0.2.99", prints: {} }), /without the address 192\.0\.2\.21/);
            assert.equal(await foundOn({ address: "192.0.2.99", ...advertising("192.0.2.21") }), "");
        });

        it("refuses a snapshot and a restore on hosts that have become another cluster", async () => {
            const withCa = (pem: string) => compareAfter(() => (cluster.machine("cp1").prints["root-ca"] = btoa(pem)));
            const other = testCa().pem;
            assert.deepEqual((await withCa(other + ca.pem)).differences, []);
            const comparison = await withCa(other);
            assert.throws(
                () => requireMatch("reboot", comparison, REFUSES.data, fakeIo().io),
                /cp1\S+ .*another cluster/,
            );
        });

        it("refuses a snapshot for a new encryption file, even while the API is down", async () => {
            const encrypt = () => (cluster.machine("cp1").prints["api.encryption-provider-config"] = "/etc/enc.yaml");
            const comparison = await compareAfter(encrypt, { "/api/v1/nodes": { status: 503, body: "down" } });
            assert.match(comparison.apiFailure ?? "", /503/);
            assert.throws(
                () => requireMatch("reboot", comparison, REFUSES.data, fakeIo().io),
                /cp1\.example\.org: layout\.encryptionFile is \/etc\/enc\.yaml, but not set in the file/,
            );
        });
    });
});
