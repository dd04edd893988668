import assert from "node:assert/strict";
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync } from "node:fs";
import { until } from "../../../lab/wait";
import { parseDescribed } from "../../../maintenance/adapters/host/described";
import { execOk } from "../../../maintenance/adapters/ssh/remote";
import { systemClock } from "../../../maintenance/base/clock";
import { findBalancerHosts } from "../../../maintenance/discover/findHosts";
import { endpointPorts } from "../../../maintenance/adapters/loadBalancers/endpoint";
import { preemption as preemptionGaps } from "../../../maintenance/adapters/loadBalancers/gaps/balancerGaps";
import { haproxyServers } from "../../../maintenance/adapters/loadBalancers/haproxy/runtimeSocket";
import { readKeepalived } from "../../../maintenance/adapters/loadBalancers/keepalived/keepalivedSetup";
import { balancerInventory } from "../../../model/clusterFileBalancers";
import { Duration } from "../../../model/duration";
import { parseInventory } from "../../../model/inventory";
import { showProxyScript } from "../../../steps/handWritten/handWrittenScripts";
import { discoverReadableBalancers } from "../../fakes/discoveredFile";
import { applyEdit } from "../../fakes/printedGaps";
import { sampleInventory } from "../../fakes/sampleCluster";
import { testCa } from "../../fakes/testCertificates";
import { BashHost } from "../../unit/steps/bashHost";
import { debianProgram } from "../steps/balancerPrograms";
import { servicePrograms } from "../steps/servicePrograms";
import { skipWithoutRoot } from "../steps/startedForEachTest";

const SAMPLE = sampleInventory();
const ENDPOINT = { address: "192.0.2.10", port: 8443 };
const NAMES = ["lb1", "cp1", "cp2", "w1", "w2"];
/** Each node is on 127.1.0.0/24 and, with the same last number, on 127.2.0.0/24. */
const HOSTS = NAMES.map((name, at) => ({
    ...SAMPLE.hosts.find((host) => host.name === name),
    address: `127.1.0.${at || 9}`,
}));
const SOCKET = "stats socket /run/admin.sock level admin";
const API_SERVERS = "server a 127.1.0.1:6443 check\nserver b 127.1.0.2:6443 check";

/** Rejects anonymous requests while /run/closed exists. Only w1 has an ingress controller. */
const SERVERS = `const { existsSync, readFileSync } = require("fs"), pem = readFileSync("/etc/server.pem");
const status = (request) => existsSync("/run/closed") && !request.socket.getPeerCertificate().subject ? 401 : 200;
require("http").createServer((_, response) => response.end()).listen(30080, "127.1.0.3");
require("https").createServer({ key: pem, cert: pem, requestCert: true, rejectUnauthorized: false },
    (request, response) => response.writeHead(status(request)).end()).listen(6443, () => console.log("ready"));`;

const KEEPALIVED = `$VIP=${ENDPOINT.address}/24
vrrp_instance api {
    @lb1 state MASTER
    @lb1 priority 150
    @lb2 priority 90
    interface e0
    virtual_router_id 5
    authentication {
        auth_type PASS
        auth_pass hunter2
    }
    virtual_ipaddress {
        $VIP
        @lb2 192.0.2.9
    }
}
`;

describe("real HAProxy and keepalived, as others configure them", function () {
    this.timeout(180_000);
    let files: BashHost, namespaces, outputs: string[];

    /** lb1 has its own network, processes, /etc, /run and /tmp. The nodes only list their addresses. */
    const remote = {
        async exec({ name }, command, { stdin = "" } = {}) {
            if (name !== "lb1") {
                const addresses = ["172.17.0.1", `127.2.0.${NAMES.indexOf(name)}`, `2001:db8::${NAMES.indexOf(name)}`];
                const lines = command.startsWith("# quorate: show-addresses") ? addresses : [];
                return { code: 0, stdout: lines.map((address) => `address\t${address}\n`).join(""), stderr: "" };
            }
            const enter = [
                `-t${namespaces.pid}`,
                "-m",
                "-n",
                "-u",
                `--pid=/proc/${namespaces.pid}/ns/pid_for_children`,
            ];
            const env = { PATH: "/etc/bin:/usr/sbin:/usr/bin:/sbin:/bin" };
            return new Promise((resolve) => {
                const child = execFile(
                    "nsenter",
                    [...enter, "bash", "--norc", "-c", command],
                    { env },
                    (error, stdout, stderr) => {
                        outputs.push(stdout);
                        resolve({ code: error?.code ?? 0, stdout, stderr });
                    },
                );
                child.stdin.on("error", () => undefined).end(stdin);
            });
        },
    };
    const runOnBalancer = (command) => execOk(remote, HOSTS[0], command);
    const eventually = (what, observe, satisfied) =>
        until({ what, deadlineMs: 60_000, observe, satisfied, describe: (seen) => JSON.stringify(seen) });

    before(async function () {
        skipWithoutRoot(this);
        const root = await servicePrograms();
        files = new BashHost();
        const ca = testCa();
        const { cert, key } = ca.issue("127.1.0.1", new Date(Date.now() + 3600_000));
        const texts = { "server.pem": cert + key, "ca.pem": ca.pem, "other.pem": testCa().pem };
        for (const [name, text] of Object.entries({
            ...texts,
            passwd: "root:x:0:0::/:\n",
            hosts: "127.1.0.3 workers\n",
        }))
            files.write(name, text);
        cpSync(`${root}/etc/keepalived`, files.at("keepalived"), { recursive: true });
        execFileSync("cp", ["-a", "/etc/alternatives", files.at("/")]);
        for (const name of ["haproxy", "keepalived"]) {
            // The copy of the loader gives the process the program's name.
            const [loader, ...args] = debianProgram(root, `usr/sbin/${name}`);
            cpSync(loader, files.at(`loaders/${name}`), { dereference: true });
            files.write(`bin/${name}`, `#!/bin/sh\nexec /etc/loaders/${name} ${args.join(" ")} "$@"\n`, 0o755);
        }
    });
    after(() => files?.remove());
    beforeEach(async () => {
        outputs = [];
        const setUp = `mount --bind ${files.at("/")} /etc; mount -t tmpfs run /run; mount -t tmpfs tmp /tmp; hostname lb1
            ip link add e0 type veth peer name e1; for link in lo e0 e1; do ip link set $link up; done
            ip address add 192.0.2.11/23 dev e0; "$@" & wait`;
        const args = [
            "-mnpu",
            "--mount-proc",
            "--kill-child",
            "sh",
            "-ec",
            setUp,
            "sh",
            process.execPath,
            "-e",
            SERVERS,
        ];
        namespaces = spawn("unshare", args, {
            cwd: "/",
            env: { PATH: process.env.PATH },
            stdio: ["ignore", "pipe", "inherit"],
        });
        await once(namespaces.stdout, "data");
    });
    afterEach(() => namespaces.kill("SIGKILL") && once(namespaces, "exit"));

    async function haproxy({ global = SOCKET, bind = ":8443", api = API_SERVERS, more = "" }) {
        const sections = `global\n${global}\ndefaults\ntimeout connect 5s\nfrontend k8s\nbind ${bind}\ndefault_backend api`;
        files.write("haproxy.cfg", `${sections}\nbackend api\n${api}\n${more}\n`);
        await reload();
    }
    const reload = () =>
        runOnBalancer(
            "PORT=8443 WEB=80 DIR=/run haproxy -D -f /etc/haproxy.cfg -p /run/pid -st $(cat /run/pid 2>/dev/null)",
        );
    const discover = () => discoverReadableBalancers(remote, HOSTS, HOSTS.slice(1, 3), ENDPOINT);

    async function balancers() {
        const { loadBalancers, endpoint } = balancerInventory(await discover(), HOSTS);
        const parts = { installer: "kubeadm", hosts: HOSTS, loadBalancers, endpoint: { ...endpoint, ...ENDPOINT } };
        const inventory = parseInventory({
            ...SAMPLE,
            ...parts,
            etcd: { ...SAMPLE.etcd, members: SAMPLE.etcd.members.slice(0, 2) },
        });
        return endpointPorts({ remote, inventory, clock: systemClock, warn() {} }).balancers;
    }
    const servers = async (control) => (await control.observe())[0].servers;
    const gap = async (control, wanted) => (await control.gaps()).find(({ id }) => id === wanted);

    it("drains servers on a second network, on IPv6 and from a template, but none at a shared address", async () => {
        await haproxy({
            api: API_SERVERS.replaceAll("127.1.", "127.2."),
            more: `listen web\nbind :80\nserver-template t 1 workers:30080\nserver-template free 2 none:30080 init-addr none
                server second 127.2.0.3:30081\nserver six [2001:db8::3]:30080\nserver bridge 172.17.0.1:30080`,
        });
        const control = await balancers();
        await control.setApi("cp2", "drain");
        await control.setIngress("w1", "maint");
        assert.deepEqual(
            (await servers(control)).map(({ label, host, administrative }) => `${label} ${host} ${administrative}`),
            ["a cp1 ready", "b cp2 drain", "t1 w1 maint", "second w1 maint", "six w1 maint"],
        );
        assert.equal(await gap(control, "unlisted-server"), undefined);
    });

    it("reports a server that was added on the second network after discovery", async () => {
        await haproxy({});
        const control = await balancers();
        await haproxy({ api: `${API_SERVERS}\nserver c 127.2.0.2:6443` });
        assert.deepEqual((await gap(control, "unlisted-server"))?.affects, ["cp2"]);
    });

    it("finds ports and a socket that variables name", async () => {
        const more = 'listen web\nbind ":${WEB}"\nserver a 127.1.0.3:30080';
        await haproxy({ global: 'stats socket "${DIR}/admin.sock" level admin', bind: '":${PORT}"', more });
        assert.deepEqual(
            (await discover()).haproxy[0]?.backends.map(({ ports }) => ports),
            [[8443], [80]],
        );
        assert.equal((await servers(await balancers())).length, 3);
    });

    for (const api of [API_SERVERS, "server-template cp 2 workers:6443"])
        it(`advises adding an admin socket if there is none, with a variable port and ${api.split(" ")[0]} lines`, async () => {
            await haproxy({ global: "", bind: '":${PORT}"', api });
            assert.match((await gap(await balancers(), "admin-socket")).edits[0].add[0], /stats socket/);
        });

    it("drains a disabled server that was enabled at runtime", async () => {
        await haproxy({ api: `${API_SERVERS} disabled` });
        assert.deepEqual((await discover()).haproxy[0].backends[0].servers, { cp1: 6443 });
        await haproxyServers(remote, { host: HOSTS[0], adminSocket: "/run/admin.sock" }, ["enable server api/b"]);
        const control = await balancers();
        await control.setApi("cp2", "drain");
        assert.equal((await servers(control))[1].administrative, "drain");
    });

    it("counts a server in its slow start as up", async () => {
        await haproxy({ more: "listen web\nbind :80\nserver a 127.1.0.3:30080 check slowstart 1h" });
        const control = await balancers();
        await control.setIngress("w1", "maint");
        await control.setIngress("w1", "ready");
        assert.equal((await control.ingressServers("w1"))[0].up, true);
    });

    describe("the printed check of /readyz", () => {
        for (const [what, lines, global = ""] of [
            ["its CA", "default-server check-ssl ca-file /etc/ca.pem"],
            ["a CA below ca-base that no check has used", "default-server ca-file ca.pem", "ca-base /etc"],
            ["its SNI", "option httpchk\nhttp-check connect ssl sni api\ndefault-server verify none"],
        ])
            it(`keeps ${what}, and passes`, async () => {
                await haproxy({ global: `${SOCKET}\n${global}`, api: `${lines}\n${API_SERVERS}` });
                const control = await balancers();
                const { edits, next } = await gap(control, "readyz-check");
                assert.equal(edits.length, 1, next);
                const config = applyEdit(files.read("haproxy.cfg"), edits[0]);
                const results = async (text, wanted) => {
                    files.write("haproxy.cfg", text);
                    await reload();
                    await eventually(
                        wanted,
                        () => servers(control),
                        (all) => all.filter(({ lastCheck }) => lastCheck === wanted).length === 2,
                    );
                };
                await results(config, "L7OK");
                assert.equal(await gap(control, "readyz-check"), undefined);
                if (what.includes("CA")) await results(config.replace("ca.pem", "other.pem"), "L6RSP");
                else assert.match(config, /connect ssl sni api/);
            });

        for (const options of ["backup", "disabled"])
            it(`is tried on a running server with ${options}`, async () => {
                await haproxy({ api: `${API_SERVERS} ${options}` });
                const socket = { host: HOSTS[0], adminSocket: "/run/admin.sock" };
                await haproxyServers(remote, socket, ["enable server api/b"]);
                const control = await balancers();
                const { edits, next } = await gap(control, "readyz-check");
                assert.equal(edits.length, 1, next);
                await runOnBalancer("touch /run/closed");
                assert.match((await gap(control, "readyz-check")).next, /would fail.*api\/b failed: .*code: 401/);
            });

        it("stays a gap until HAProxy has loaded it", async () => {
            await haproxy({});
            const control = await balancers();
            const checked = (result) =>
                eventually(
                    result,
                    () => servers(control),
                    (all) => all.every(({ lastCheck }) => lastCheck === result),
                );
            await checked("L4OK");
            const { edits } = await gap(control, "readyz-check");
            files.write("haproxy.cfg", edits.reduce(applyEdit, files.read("haproxy.cfg")));
            const unloaded = await gap(control, "readyz-check");
            assert.deepEqual(unloaded?.edits, []);
            assert.match(unloaded.next, /has not loaded/);
            await reload();
            await checked("L7OK");
            assert.equal(await gap(control, "readyz-check"), undefined);
        });

        it("is tried inside the container of an unprivileged HAProxy", async () => {
            await haproxy({ global: "", api: `default-server ca-file /etc/ca.pem\n${API_SERVERS}` });
            const control = await balancers();
            const image = `mount -t tmpfs image /tmp; cd /tmp; mkdir usr dev proc etc old; ln -s usr/lib usr/lib64 .
                cp /etc/ca.pem /etc/haproxy.cfg etc; mount --rbind /dev dev; mount -t proc proc proc
                mount --bind ${await servicePrograms()}/usr usr; cp /usr/sbin/chroot .; pivot_root . old
                exec /chroot --userspec=99:99 / /usr/sbin/haproxy -db -f /etc/haproxy.cfg`;
            await runOnBalancer(`kill -KILL $(cat /run/pid); unshare -mpf sh -ec '${image}' &>/run/log </dev/null &`);
            await eventually(
                "the container",
                () => runOnBalancer("cat /run/log; ss -lte"),
                (seen) => seen.includes("uid:99"),
            );
            const { edits, next } = await gap(control, "readyz-check");
            assert.equal(edits.length, 1, next);
        });

        it("is withheld without anonymous access, unless HAProxy has a client certificate", async () => {
            await runOnBalancer("touch /run/closed");
            await haproxy({});
            const control = await balancers();
            const { edits, next } = await gap(control, "readyz-check");
            assert.deepEqual([edits, /401.*allow anonymous/.test(next)], [[], true]);
            await haproxy({ api: `default-server crt /etc/server.pem\n${API_SERVERS}` });
            assert.equal((await gap(control, "readyz-check")).edits.length, 1);
        });

        for (const [what, global, lines] of [
            [
                "a global TLS setting fails it",
                "ssl-default-server-options ssl-max-ver TLSv1.2\nssl-default-server-ciphers AES128-SHA",
                "",
            ],
            ["a server's option fails it", "", "default-server ssl-max-ver TLSv1.2 ciphers AES128-SHA"],
            ["the check has credentials", "", "option httpchk\nhttp-check send uri /healthz hdr Authorization hunter2"],
        ])
            it(`is withheld if ${what}`, async () => {
                await haproxy({ global: `${SOCKET}\n${global}`, api: `${lines}\n${API_SERVERS}` });
                assert.deepEqual((await gap(await balancers(), "readyz-check")).edits, []);
                assert.doesNotMatch(outputs.join(), /hunter2/);
            });
    });

    const read = () => readKeepalived(remote, HOSTS[0], ENDPOINT.address);
    async function keepalived(config, environment = "") {
        files.write("keepalived/keepalived.conf", config);
        await runOnBalancer(`${environment} keepalived`);
        await eventually(
            "the VIP",
            () => runOnBalancer("ip address"),
            (text) => text.includes(`${ENDPOINT.address}/`),
        );
    }

    it("stop following the API with the printed lines, and still notice a dead HAProxy", async () => {
        await haproxy({ more: "listen web\nbind :80\nserver w1 127.1.0.3:30080" });
        files.write("check.sh", "#!/bin/sh\nexec curl -fsk https://127.0.0.1:8443/healthz\n", 0o755);
        await keepalived(`vrrp_script api {\nscript "/etc/check.sh"\ninterval 1\nweight -2\n}\nvrrp_instance api {
            interface e0\nvirtual_router_id 5\nversion 3\nadvert_int 0.1
            virtual_ipaddress {\n${ENDPOINT.address}\n}\ntrack_script {\napi\n}\n}\n`);
        const priority = (wanted) => eventually(`priority ${wanted}`, read, (own) => own.effectivePriority === wanted);
        await runOnBalancer("touch /run/closed");
        await priority(98);
        const control = await balancers();
        for (const edit of (await gap(control, "vip-check")).edits) {
            const file = edit.file.replace("/etc/", "");
            files.write(file, applyEdit(files.read(file), edit));
        }
        await reload();
        await runOnBalancer("kill -HUP $(cat /run/keepalived.pid)");
        await priority(100);
        assert.equal(await gap(control, "vip-check"), undefined);
        await runOnBalancer("kill -STOP $(cat /run/pid)");
        await priority(98);
    });

    for (const [what, second, expected] of [
        ["two live servers", "127.1.0.2:6443", ["127.1.0.1", "127.1.0.2"]],
        ["one live server", "127.1.0.2:6444", ["127.1.0.1"]],
        ["a backup server", "127.1.0.2:6443 backup", []],
    ])
        it(`show what a node-local proxy reaches with ${what}`, async () => {
            files.write("kubernetes/kubelet.conf", "    server: https://127.0.0.1:8443\n");
            await haproxy({ bind: "127.0.0.1:8443", api: `server a 127.1.0.1:6443\nserver b ${second}` });
            files.write("haproxy/haproxy.cfg", files.read("haproxy.cfg"));
            assert.deepEqual(parseDescribed(await runOnBalancer(showProxyScript(6443))).values("upstream"), expected);
        });

    describe("keepalived without variables", () => {
        const instance = (lines, addresses = ENDPOINT.address) =>
            `vrrp_instance api {\n${lines}\ninterface e0\nvirtual_router_id 5\nversion 3\nadvert_int 0.1\nvirtual_ipaddress {\n${addresses}\n}\n}\n`;
        const preemption = async () => {
            const setup = await read();
            return preemptionGaps({ host: "lb1" }, setup, [setup, { priority: 100 }]);
        };
        const apply = ({ edits }) => {
            for (const edit of edits) {
                const file = edit.file.replace("/etc/", "");
                files.write(file, applyEdit(files.read(file), edit));
            }
        };

        for (const [what, lines, included = ""] of [
            ["a preempt line", "priority 150\npreempt"],
            ["preempt after nopreempt", "priority 150\nnopreempt\npreempt"],
            ["preempt in an included file", "priority 150\nnopreempt\ninclude more", "preempt"],
            ["its state in an included file", "includer /etc/keepalived/more", "state MASTER\npriority 150"],
            ["state MASTER and the default priority", "state MASTER\nnopreempt"],
        ])
            it(`has a gap with ${what}, until it has loaded the printed lines`, async () => {
                files.write("keepalived/more", `${included}\n`);
                await keepalived(instance(lines));
                apply(await preemption());
                assert.notEqual(await preemption(), undefined);
                await runOnBalancer("kill -HUP $(cat /run/keepalived.pid)");
                await eventually("no gap", preemption, (found) => found === undefined);
            });

        it("has a gap if it would preempt after its next start", async () => {
            await keepalived(instance("priority 150\npreempt\nnopreempt"));
            assert.equal(await preemption(), undefined);
            files.write("keepalived/keepalived.conf", instance("priority 150"));
            assert.deepEqual((await preemption()).edits[0].add, ["    nopreempt"]);
        });

        it("is discovered with an include in its list of addresses", async () => {
            files.write("keepalived/addresses", `${ENDPOINT.address}/24\n192.0.2.9\n`);
            await keepalived(instance("", "include addresses"));
            await haproxy({});
            assert.deepEqual((await discover()).haproxy[0].keepalived, { advertIntervalMs: 100 });
            assert.deepEqual((await read()).otherAddresses, ["192.0.2.9"]);
        });

        for (const [where, environment] of [
            ["/tmp", ""],
            ["TMPDIR", "TMPDIR=/run/dumps"],
        ])
            it(`manages the addresses that it has loaded, and leaves no dump in ${where}`, async () => {
                await runOnBalancer("mkdir /run/dumps");
                await keepalived(instance(""), environment);
                files.write("keepalived/keepalived.conf", instance("", "192.0.2.9"));
                assert.deepEqual((await read())?.otherAddresses, []);
                assert.equal(await runOnBalancer("find /tmp /run/dumps -type f"), "");
            });
    });

    describe("keepalived with variables and conditions", () => {
        beforeEach(() => keepalived(KEEPALIVED));

        it("reports its own settings, and leaves neither a file nor its password", async () => {
            for (const found of await Promise.all([read(), read()]))
                assert.deepEqual([found?.priority, found?.nopreempt, found?.otherAddresses], [150, false, []]);
            assert.equal(await runOnBalancer("ls -A /tmp"), "");
            assert.doesNotMatch(outputs.join(), /hunter2/);
        });

        it("stops preempting with the printed lines", async () => {
            await haproxy({});
            const { edits } = await gap(await balancers(), "nopreempt");
            files.write("keepalived/keepalived.conf", edits.reduce(applyEdit, KEEPALIVED));
            await runOnBalancer("kill -HUP $(cat /run/keepalived.pid)");
            await eventually("nopreempt", read, (found) => found?.nopreempt);
        });

        it("does not treat a VIP with a longer prefix as its host's address", async () => {
            const login = { remote, ssh: {}, destinations: {}, timeout: Duration.seconds(60) };
            const [{ entry, found }] = await findBalancerHosts(
                login,
                ["lb1"],
                [{ entry: { address: "192.0.2.21" }, found: {} }],
            );
            assert.deepEqual([found.source, entry.address], [ENDPOINT.address, "192.0.2.11"]);
        });
    });
});
