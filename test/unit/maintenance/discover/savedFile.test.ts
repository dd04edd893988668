import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { lstatSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { parse } from "yaml";
import { openApiCaller } from "../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { readKubeconfig } from "../../../../maintenance/adapters/kubernetes/client/kubeconfig";
import { readClusterFile } from "../../../../maintenance/adapters/readClusterFile";
import { editYaml } from "../../../../maintenance/base/editYaml";
import { runDiscover } from "../../../../maintenance/cli/commands/runDiscover";
import { run } from "../../../../maintenance/cli/main";
import { discover } from "../../../../maintenance/discover/discover";
import { openSavedFile } from "../../../../maintenance/discover/savedFile";
import { discoverWithoutApi } from "../../../../maintenance/discover/withoutApi";
import { describeEndpoint } from "../../../../maintenance/adapters/loadBalancers/design";
import { Duration } from "../../../../model/duration";
import { startApiServer } from "../../../fakes/apiServer";
import { BALANCER_SCRIPTS, CLUSTER_FILE, CLUSTER_ID, ExistingCluster, machine } from "../../../fakes/existingCluster";
import { fakeIo } from "../../../fakes/fakeIo";
import { testCa } from "../../../fakes/testCertificates";
import { bashHost } from "../../steps/bashHost";

const timeout = Duration.seconds(60);
const OWN_KEYS = `# Ask Zoë before you change these.
snapshots: { recipients: [age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p] }
healthChecks: []
balancers:
  balancerHook: "/usr/local/bin/f5" # the appliance
`;

describe("quorate discover --save", function () {
    this.timeout(180_000);
    const host = bashHost();
    const answers = {};
    let ca, server, cluster: ExistingCluster;
    const path = () => host().at("/cluster.yaml");
    const text = () => host().read("/cluster.yaml");
    const change = (from, to) => writeFileSync(path(), text().replace(from, to));
    const kubeconfig = (url) =>
        JSON.stringify({
            clusters: [{ name: "c", cluster: { server: url, "certificate-authority-data": btoa(ca.pem) } }],
            contexts: [{ name: "c", context: { cluster: "c" } }],
            "current-context": "c",
        });

    before(async () => (server = await startApiServer((ca = testCa()), answers)));
    after(() => server.close());
    beforeEach(() => (cluster = new ExistingCluster(ca.pem)));

    async function save(file = path(), balancers = []) {
        Object.assign(answers, cluster.answers());
        const access = readKubeconfig({ subject: "test", text: kubeconfig(server.url) });
        const { previous, save } = openSavedFile(file);
        const login = { remote: cluster, ssh: {}, destinations: {}, timeout, known: previous.hosts };
        const api = openApiCaller(access, [server.url], timeout);
        const report = save((await discover({ api, access, login, balancers, previous })).text);
        readClusterFile(file);
        return report;
    }

    async function quorate(...args) {
        const { io, printed } = fakeIo({ environment: { HOME: host().at("/") } });
        return { code: await run(args, io), ...printed() };
    }

    it("reports once that SSH uses the hosts' names, and keeps that while a worker is down", async () => {
        for (const name of ["cp1", "cp2", "w1"]) cluster.machine(name).reachedAt = [`${name}.example.org`];
        await save();
        assert.doesNotMatch(text(), /address: \w+\.example/);
        const { hosts } = readClusterFile(path()).inventory;
        assert.deepEqual(
            hosts.map(({ ssh }) => ssh.address),
            ["cp1.example.org", "cp2.example.org", "192.0.2.23", "w1.example.org"],
        );
        cluster.machine("w1").reachedAt = [];
        assert.match(await save(), /up to date/);
    });

    const INGRESS = "  hookBackends: [{ name: web, purpose: ingress, servers: { w1.example.org: 30080 } }]\n";
    for (const [title, expected, more = ""] of [
        ["confirms that there are no gaps", () => "found no availability gaps\nquorate: review", INGRESS],
        ["reports that it has checked only the API", () => "found no availability gaps for the API\n"],
        ["reports why it has not checked applications", () => "could not check how requests reach your applications"],
        ["names the file in the next command", () => `status --cluster ${path()}`],
    ])
        it(title, async () => {
            await save();
            writeFileSync(path(), text() + OWN_KEYS + more);
            host().write("/.kube/config", kubeconfig(server.url));
            const { io, printed } = fakeIo({ environment: { HOME: host().at("/") } });
            await runDiscover({ balancer: [], controlPlane: [], save: path(), timeout }, io, async () => cluster);
            assert.ok(printed().err.includes(expected()), printed().err);
        });

    for (const [how, encode] of Object.entries({
        "UTF-8": (content) => Buffer.from(content),
        "UTF-16 with CRLF": (content) => Buffer.from(`\uFEFF${content.replaceAll("\n", "\r\n")}`, "utf16le"),
    }))
        it(`adds a node to a file in ${how}, and keeps every other byte`, async () => {
            await save();
            change(/name: kubernetes-\w+/, "name: prod");
            change("192.0.2.10", "192.0.2.10, port: 6443");
            change("192.0.2.21", "192.0.2.21, layout: { etcdCertFile: /own.crt, etcdKeyFile: /own.key }");
            change("192.0.2.31 }", "192.0.2.31, pool: gpu, ssh: { address: gpu, user: ann } } # rack 4");
            cluster.machine("w1").reachedAt = ["gpu"];
            const before = text() + OWN_KEYS;
            writeFileSync(path(), encode(before));
            assert.match(await save(), /is up to date$/);
            cluster.machines.push(machine("w2", 32, "worker"));
            assert.match(await save(), /\.bak\n {2}hosts\[w2.example.org\]: added$/);
            const added = "$&\n  - { name: w2.example.org, role: worker, address: 192.0.2.32 }";
            assert.equal(readFileSync(path(), "latin1"), encode(before.replace("# rack 4", added)).toString("latin1"));
            assert.deepEqual(readFileSync(`${path()}.bak`), encode(before));
        });

    it("refuses a file in Latin-1, whose bytes it would not keep", () => {
        writeFileSync(path(), OWN_KEYS + CLUSTER_FILE, "latin1");
        assert.throws(() => openSavedFile(path()), /line 1 is not valid UTF-8; save it as UTF-8/);
    });

    it("logs in with the file's settings, and keeps the entry of a worker in repair", async () => {
        await save();
        change("192.0.2.21", "192.0.2.21, ssh: { address: first, port: 2201 }");
        change("192.0.2.31", "192.0.2.31, outOfService: true, ssh: { address: gpu }");
        [cluster.machine("cp1").reachedAt, cluster.machine("w1").reachedAt] = [["first"], []];
        const exec = cluster.exec.bind(cluster);
        cluster.exec = async (to, command) => {
            assert.equal(to.ssh.port, (to.ssh.address ?? to.address) === "first" ? 2201 : undefined);
            return exec(to, command);
        };
        assert.match(await save(), /is up to date$/);
    });

    it("keeps the power settings, the permission for drills, and the consent to losses and downtime", async () => {
        await save();
        change("192.0.2.31", "192.0.2.31, power: { options: { ip: bmc-1 } }");
        change("hosts:\n", "allowDrills: true\ndisposable: [shop/*]\npower: { agent: /usr/sbin/fence_redfish }\n$&");
        change("hosts:\n", "acceptDowntime: true\n$&");
        assert.match(await save(), /is up to date$/);
    });

    it("does not forget a load balancer that the command line omits", async () => {
        await save();
        change("hosts:\n", "$&  - { name: lb1, role: load-balancer, address: 192.0.2.11 }\n");
        await assert.rejects(save(), /SSH does not reach load balancer lb1/);
    });

    it("follows separate load balancers from one proxy to another, also behind a hook", async () => {
        cluster.machines.push(machine("lb1", 11, "load-balancer"), machine("lb2", 12, "load-balancer"));
        const replaceProxy = async (design, balancers = []) => {
            for (const name of ["lb1", "lb2"]) cluster.machine(name).scripts = BALANCER_SCRIPTS[design];
            await save(path(), balancers);
            assert.equal(describeEndpoint(readClusterFile(path()).inventory), `${design} on 2 hosts`);
        };
        await replaceProxy("keepalived with nginx", ["192.0.2.11", "192.0.2.12"]);
        await replaceProxy("HAProxy");
        await replaceProxy("keepalived with ipvs");
        change("balancers:\n", "$&  balancerHook: /usr/local/bin/drain\n");
        await replaceProxy("keepalived with nginx");
        assert.equal(readClusterFile(path()).inventory.balancerHook.program, "/usr/local/bin/drain");
    });

    it("writes no file that commands would refuse", () => {
        const refused = `${CLUSTER_FILE}  - { name: lb1, role: load-balancer, address: 192.0.2.11 }\n`;
        for (const before of ["", CLUSTER_FILE]) {
            writeFileSync(path(), before);
            assert.throws(() => openSavedFile(path()).save(refused), /lacks the load balancer lb1/);
            assert.equal(text(), before);
        }
    });

    it("fills an empty file through a link, and keeps its mode", async () => {
        host().write("/cluster.yaml", "", 0o640);
        symlinkSync(path(), host().at("/link"));
        await save(host().at("/link"));
        assert.equal(parse(text()).id, CLUSTER_ID);
        assert.deepEqual(
            [host().mode("/cluster.yaml"), lstatSync(host().at("/link")).isSymbolicLink()],
            ["0640", true],
        );
    });

    it("refuses the file of another cluster until its identity is removed", async () => {
        writeFileSync(path(), CLUSTER_FILE.replace(CLUSTER_ID, "abc-def"));
        await assert.rejects(save(), /another cluster.*remove id and caHash/);
        change(/^(id|caHash): .*\n/gm, "");
        await save();
        assert.equal(readClusterFile(path()).inventory.clusterName, "prod");
    });

    it("overwrites neither another kind of file, nor a misspelled key, nor a concurrent edit", () => {
        writeFileSync(path(), kubeconfig(server.url));
        assert.throws(() => openSavedFile(path()), /is a kubeconfig/);
        writeFileSync(path(), `${CLUSTER_FILE}healthCheks: []\n`);
        assert.throws(() => openSavedFile(path()), /healthCheks/);
        writeFileSync(path(), CLUSTER_FILE);
        const opened = openSavedFile(path());
        change("name: prod", "name: edited");
        assert.throws(() => opened.save(CLUSTER_FILE), /edited during discovery/);
    });

    it("keeps the values of aliases and merge keys whose anchor changes or is removed", () => {
        const yaml = "- &a { name: a, ssh: &s { user: ann }, x: 1 }\n- { name: b, ssh: *s }\n- { <<: *a, name: c }\n";
        const [a, b, c] = parse(yaml, { merge: true });
        for (const data of [
            [b, c],
            [{ ...a, ssh: { user: "bob" } }, b, c],
            [a, b, { name: "c", x: 1 }],
            [c, b, a],
        ])
            assert.deepEqual(parse(editYaml(yaml, data).text, { merge: true }), data);
        assert.match(editYaml(yaml, [a, b, { ...c, x: 2 }]).text, /ssh: \*s.*<<: \*a/s);
    });

    describe("after the certificates have expired", () => {
        function controlPlane() {
            const manifest = (name, tag, ...flags) =>
                host().write(
                    `/etc/kubernetes/manifests/${name}.yaml`,
                    host().moved(
                        `${flags.map((flag) => `    - --${flag}\n`).join("")}    image: mirror:5000/${name}:${tag}\n`,
                    ),
                );
            manifest(
                "kube-apiserver",
                "v1.36.3",
                "advertise-address=192.0.2.21",
                "client-ca-file=/etc/kubernetes/pki/ca.crt",
            );
            manifest("kube-controller-manager", "v1.36.3", "root-ca-file=/etc/kubernetes/pki/ca.crt");
            manifest(
                "etcd",
                "3.6.10-0",
                "data-dir=/data",
                "initial-cluster=a=https://192.0.2.21:2380,b=https://192.0.2.22:2380",
            );
            const request = "req -x509 -newkey ed25519 -nodes -subj /CN=system:node:cp1.example.org -keyout - -out -";
            const pem = execFileSync("openssl", request.split(" "), { encoding: "utf8", stdio: "pipe" });
            host().write("/var/lib/kubelet/pki/kubelet-client-current.pem", pem);
            host().write("/etc/kubernetes/pki/ca.crt", ca.pem);
            host().write("/etc/kubernetes/admin.conf", "    server: https://192.0.2.10:8443\n");
            host().fake("pgrep", "exit 1");
            host().fake("ip", "echo 2: eth0 inet 192.0.2.21/24");
            return { remote: { exec: async (_, command) => host().run(command) }, ssh: {}, destinations: {}, timeout };
        }

        it("leaves the file alone, and advises the renewal over SSH", async () => {
            const expired = await startApiServer(ca, {}, new Date(Date.now() - 60_000));
            host().write("/.kube/config", kubeconfig(expired.url));
            writeFileSync(path(), CLUSTER_FILE);
            const results = [await quorate("discover", "--name", "prod"), await quorate("discover", "--save", path())];
            await expired.close();
            assert.match(
                results[0].err,
                /has expired.*quorate discover --control-plane HOST --name prod .*one control plane/s,
            );
            assert.match(results[1].err, /has expired.*quorate certs renew --cluster/s);
            assert.deepEqual([results[1].code, text()], [1, CLUSTER_FILE]);
        });

        it("reads stopped control planes, allows only repairs, and completes the file afterwards", async () => {
            const found = await discoverWithoutApi({ login: controlPlane() }, ["192.0.2.21"]);
            openSavedFile(path()).save(found.text);
            const { hosts, endpoint, versions, name } = parse(text());
            const layout = { etcdDataDirectory: "/data" };
            assert.deepEqual(hosts, [
                { name: "cp1.example.org", role: "control-plane", address: "192.0.2.21", layout },
            ]);
            assert.deepEqual([endpoint.port, versions], [8443, { kubernetes: "v1.36.3", etcd: "3.6.10" }]);
            assert.match(
                found.warnings.join("\n"),
                /^cp1\S+ has lost its etcd data.*\netcd had a member at 192.0.2.22.*$/,
            );

            // Without host keys, the built-in client refuses to connect.
            const options = ["--cluster", path(), "--ssh", "builtin"];
            for (const command of [["reboot"], ["snapshot", "create"]])
                assert.match((await quorate(...command, ...options)).err, /has no id.*discover --save/s);
            for (const command of [["certs", "renew"], ["recover"], ["etcd", "members"]])
                assert.match((await quorate(...command, ...options)).err, /needs ssh.hostKey/);

            await save();
            const complete = parse(text());
            assert.deepEqual([complete.id, complete.name, complete.hosts.length], [CLUSTER_ID, "kubernetes-3f9a1c", 4]);
            assert.notEqual(name, complete.name);
        });

        it("keeps the name that the cluster's snapshots have, and not that of another cluster's", async () => {
            const login = controlPlane();
            const discovered = async () => parse((await discoverWithoutApi({ login }, ["192.0.2.21"])).text);
            const { name, caHash } = await discovered();
            for (const [hash, expected] of [
                ["sha256:0a", name],
                [caHash, "prod"],
            ]) {
                host().write("/var/backups/quorate/prod.json", JSON.stringify({ cluster: "prod", caHash: hash }));
                assert.equal((await discovered()).name, expected);
            }
        });

        it("needs one survivor, and records the load balancers that still list the lost hosts", async () => {
            const cluster = new ExistingCluster(ca.pem);
            const request = "req -x509 -newkey ed25519 -nodes -subj /CN=system:node:cp1.example.org -keyout - -out -";
            const certificate = execFileSync("openssl", request.split(" "), { encoding: "utf8", stdio: "pipe" });
            const members = cluster.machines
                .slice(0, 3)
                .map(({ name, address }) => ({ name, peerURLs: [`https://${address}:2380`] }));
            Object.assign(cluster.machine("cp1").prints, {
                ...{ "api.advertise-address": "192.0.2.21", "root-ca": btoa(ca.pem) },
                ...{ "kubelet-certificate": btoa(certificate), server: "https://192.0.2.10:6443" },
            });
            cluster.machine("cp1").scripts = { "list-members": JSON.stringify(members) };
            for (const lost of ["cp2", "cp3"]) cluster.machine(lost).reachedAt = [];
            cluster.machines.push({ ...machine("lb1", 11, "load-balancer"), scripts: BALANCER_SCRIPTS.HAProxy });
            const login = { remote: cluster, ssh: {}, destinations: {}, timeout };
            const found = await discoverWithoutApi({ login, balancers: ["192.0.2.11"] }, ["192.0.2.22", "192.0.2.21"]);
            assert.deepEqual(
                found.inventory.loadBalancers.map(({ host, backends }) => [host, backends[0].servers.length]),
                [["lb1.example.org", 3]],
            );
            assert.match(found.warnings[0], /SSH does not reach 192.0.2.22/);
            await assert.rejects(discoverWithoutApi({ login }, ["192.0.2.22"]), /SSH does not reach/);
        });

        it("adds the members that etcd lists, also on hosts that are lost or reinstalled", async () => {
            const cluster = new ExistingCluster(ca.pem);
            const certificate = (name: string) => {
                const request = `req -x509 -newkey ed25519 -nodes -subj /CN=system:node:${name} -keyout - -out -`;
                return btoa(execFileSync("openssl", request.split(" "), { encoding: "utf8", stdio: "pipe" }));
            };
            const members = [21, 22, 23, 31].map((last, index) => ({
                name: `etcd${index + 1}`,
                peerURLs: [`https://192.0.2.${last}:2380`],
            }));
            const unstarted = { peerURLs: ["https://192.0.2.99:2380"] };
            for (const { name, address, prints } of cluster.machines.slice(0, 2))
                Object.assign(prints, {
                    ...{ "api.advertise-address": address, "root-ca": btoa(ca.pem) },
                    ...{ "kubelet-certificate": certificate(name), "etcd.unit": "etcd" },
                });
            cluster.machine("cp1").scripts = { "list-members": JSON.stringify([...members, unstarted]) };
            // Its unit is down.
            delete cluster.machine("cp2").prints["etcd"];
            cluster.machine("cp3").reachedAt = [];
            const login = { remote: cluster, ssh: {}, destinations: {}, timeout };
            const { inventory, warnings } = await discoverWithoutApi({ login }, ["192.0.2.21"]);
            assert.deepEqual(
                inventory.hosts.map(({ name, layout }, index) => [
                    name,
                    layout?.etcdUnit,
                    inventory.etcd.members[index]?.name,
                ]),
                ["cp1.example.org", "cp2.example.org", "etcd3", "etcd4"].map((name, index) => [
                    name,
                    "etcd",
                    `etcd${index + 1}`,
                ]),
            );
            assert.match(warnings.join("\n"), /^.*etcd3.*no route to host.*\n.*etcd4.*no longer a server.*$/);
        });

        it("finds members by their IPv6 addresses, and asks for the IPv4 address of a lost one", async () => {
            const cluster = new ExistingCluster(ca.pem);
            const request = "req -x509 -newkey ed25519 -nodes -subj /CN=system:node:cp1 -keyout - -out -";
            const certificate = execFileSync("openssl", request.split(" "), { encoding: "utf8", stdio: "pipe" });
            Object.assign(cluster.machine("cp1").prints, {
                ...{ "api.advertise-address": "fd00::1", ipv6: "fd00::1=192.0.2.21" },
                ...{ "root-ca": btoa(ca.pem), "kubelet-certificate": btoa(certificate) },
            });
            const members = [1, 2].map((last) => ({ name: `cp${last}`, peerURLs: [`https://[fd00::${last}]:2380`] }));
            cluster.machine("cp1").scripts = { "list-members": JSON.stringify(members) };
            cluster.machine("cp2").reachedAt = [];
            const run = (destinations) =>
                discoverWithoutApi({ login: { remote: cluster, ssh: {}, destinations, timeout } }, ["192.0.2.21"]);
            await assert.rejects(run({}), /--ssh-address cp2=ADDRESS/);
            const { hosts, etcd } = (await run({ cp2: "192.0.2.22" })).inventory;
            assert.deepEqual(
                hosts.map(({ address }, index) => `${address} ${etcd.members[index].peerUrl}`),
                ["192.0.2.21 https://[fd00::1]:2380", "192.0.2.22 https://[fd00::2]:2380"],
            );
        });

        it("guesses no node name, and replaces no complete file", async () => {
            const login = controlPlane();
            await assert.rejects(
                discoverWithoutApi({ login, previous: parse(CLUSTER_FILE) }, ["a"]),
                /complete already/,
            );
            host().write("/var/lib/kubelet/pki/kubelet-client-current.pem", "");
            await assert.rejects(discoverWithoutApi({ login }, ["a"]), /node name of a is unknown/);
        });
    });
});
