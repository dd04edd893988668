import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { parse } from "yaml";
import { checkedReboot } from "../../../../../fakes/checkedPlans";
import { parseDescribed } from "../../../../../../maintenance/adapters/host/described";
import { parseKeepalived } from "../../../../../../maintenance/adapters/loadBalancers/keepalived/keepalivedSetup";
import { availabilityGaps } from "../../../../../../maintenance/adapters/loadBalancers/gaps/availabilityGaps";
import { findingLines } from "../../../../../../maintenance/base/check";
import { PREFLIGHT } from "../../../../../../maintenance/rolling/preflight/preflight";
import { gapsText } from "../../../../../../maintenance/report/gapsText";
import { balancerInventory, balancersSchema } from "../../../../../../model/clusterFileBalancers";
import { parseInventory } from "../../../../../../model/inventory";
import { SHOW_KEEPALIVED } from "../../../../../../steps/handWritten/handWrittenScripts";
import { discoverReadableBalancers } from "../../../../../fakes/discoveredFile";
import { applyEdit, printedGaps } from "../../../../../fakes/printedGaps";
import { sampleInventory } from "../../../../../fakes/sampleCluster";
import { bashHost } from "../../../../steps/bashHost";
import { sampleDisruptionFacts } from "../../../checks/disruption/sampleDisruptionFacts";

const SAMPLE = sampleInventory();
const { address: VIP, port } = SAMPLE.endpoint;
const CONTROL_PLANES = SAMPLE.hosts.filter(({ role }) => role === "control-plane");
const WORKER = SAMPLE.hosts.find(({ role }) => role === "worker")!;
const [HAPROXY, KEEPALIVED] = ["/etc/haproxy/haproxy.cfg", "/etc/keepalived/keepalived.conf"];
const MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml";

const FILES = {
    [HAPROXY]: `frontend api
    bind *:${port}
    default_backend api
backend api
    option httpchk GET /readyz
    option ssl-hello-chk
    default-server inter 10s fall 2
${CONTROL_PLANES.map(({ name }) => `    server ${name}_x ${name}.example.org:6443 check`).join("\n")}
listen database
    bind :5432
    server a ${WORKER.address}:30432
`,
    [KEEPALIVED]: `! state BACKUP
vrrp_script api_responds
{
  script "/bin/sh -c '{ true; } # }'"
  weight -2
}
vrrp_instance VI_1 {
    state MASTER
    priority 101
    authentication { auth_type PASS
        auth_pass hunter2 }
    virtual_ipaddress {
        ${VIP}/24 dev eth0
    }
    track_script {
        api_responds
    }
}
`,
    [MANIFEST]: "spec:\n  containers:\n  - command:\n    - kube-apiserver\n    - --secure-port=6443\n",
};
const UNWEIGHTED = FILES[KEEPALIVED]!.replace("  weight -2\n", "");

/** Fake hosts that all have these configuration files, in the output format of the inspection scripts. */
function cluster(more: Record<string, string> = {}, readyz: Record<string, string> = {}) {
    const files: Record<string, string> = { ...FILES };
    const lines = (file: string) => [`file\t${file}`, ...files[file]!.split("\n").map((line) => `line\t${line}`)];
    const output = (host: string, script: string): string[] => {
        if (script === "resolve") return CONTROL_PLANES.map(({ name, address }) => `${name}.example.org\t${address}`);
        if (script === "show-node" && host.startsWith("cp")) {
            const flags = parse(files[MANIFEST]!).spec.containers[0].command.map((flag) => `flag\t${flag}`);
            return ["api-server\tyes", ...flags, ...lines(MANIFEST)];
        }
        if (!host.startsWith("lb")) return [];
        if (script === "try-readyz")
            return CONTROL_PLANES.map(
                ({ name }) =>
                    `api/${name}_x\t${readyz[name] ? `failed: ${readyz[name]}` : "succeeded: Layer7 check passed, code: 200"}`,
            );
        const keepalived = lines(`${host}:${KEEPALIVED}` in files ? `${host}:${KEEPALIVED}` : KEEPALIVED);
        if (script === "show-keepalived") return ["supervisor\tunit keepalived", "nft\tyes", ...keepalived];
        const socket = files[HAPROXY]!.includes("stats socket") ? ["socket\t/run/haproxy.sock"] : [];
        return [
            "pid\t7",
            `listens\t5 ${/bind (\S+)/.exec(files[HAPROXY])[1]}`,
            "supervisor\tpod",
            "client\tyes",
            ...socket,
            ...lines(HAPROXY),
        ];
    };
    const remote = {
        close() {},
        exec({ name }, command: string) {
            const stdout = [...output(name, /^# quorate: (\S+)/.exec(command)![1]!), more[name] ?? ""].join("\n");
            return Promise.resolve({ code: 0, stdout, stderr: "" });
        },
    };
    const discover = () => discoverReadableBalancers(remote, SAMPLE.hosts, CONTROL_PLANES, SAMPLE.endpoint);
    const gaps = async (balancers?: unknown) =>
        availabilityGaps(remote, inventoryWith(balancers ?? (await discover())));
    return { files, discover, gaps, remote };
}

function inventoryWith(balancers: unknown) {
    const { endpoint, ingressHosts: _, ...rest } = balancerInventory(balancersSchema.parse(balancers), SAMPLE.hosts);
    return parseInventory({ ...SAMPLE, ...rest, installer: "kubeadm", endpoint: { ...SAMPLE.endpoint, ...endpoint } });
}

describe("the load balancers of a cluster file", () => {
    it("list identical hosts once, resolve server names, and do not probe a database", async () => {
        assert.deepEqual(await cluster().discover(), {
            haproxy: [
                {
                    hosts: ["lb1", "lb2"],
                    keepalived: { unit: "keepalived", advertIntervalMs: 1000 },
                    backends: [
                        { name: "api", purpose: "api", ports: [port], servers: { cp1: 6443, cp2: 6443, cp3: 6443 } },
                        { name: "database", purpose: "ingress", ports: [5432], servers: { [WORKER.name]: 30432 } },
                    ],
                },
            ],
        });
    });

    it("omit a node-local proxy", async () => {
        const { files, discover } = cluster();
        files[HAPROXY] = FILES[HAPROXY]!.replace("*:", "127.0.0.1:");
        assert.deepEqual(await discover(), { haproxy: [] });
    });

    it("give a hook every control plane", () => {
        const { balancerHook, endpoint } = inventoryWith({ balancerHook: "/usr/local/bin/f5" });
        assert.deepEqual([endpoint.kind, balancerHook!.backends[0]!.servers.length], ["external", 3]);
    });

    it("refuse an unknown host, a name that would be a second command, and a hook next to HAProxy", () => {
        const backends = [{ name: "a; shutdown frontend b", purpose: "api", servers: {} }];
        const haproxy = [{ hosts: ["lb9"], backends: [] }];
        assert.throws(() => inventoryWith({ haproxy }), /names lb9/);
        assert.throws(() => inventoryWith({ haproxy: [{ hosts: ["lb1"], backends }] }), /is not a name/);
        assert.throws(() => inventoryWith({ haproxy, balancerHook: "/bin/hook" }), /expected one of them/);
    });
});

describe("availability gaps", () => {
    it("name a tcp port with busy connections that a run would cut, the hosts behind it, and what to set", async () => {
        const { files, gaps } = cluster({ lb1: "listens\t6 *:5432\nbusy\t5432 3" });
        const connectionAgeGaps = async () => (await gaps()).filter(({ id }) => id === "connection-age");
        assert.deepEqual(await connectionAgeGaps(), []);
        files[HAPROXY] += "global\n    stats socket /run/haproxy.sock level admin\n";
        const [{ hosts, affects, problem, next }, ...others] = await connectionAgeGaps();
        assert.deepEqual([hosts, affects, others], [["lb1"], ["lb1", WORKER.name], []]);
        assert.match(problem, /^port 5432 has 3 busy connections older than 30s/);
        assert.match(next, /Traefik: `\S+keepAliveMaxTime=10s`/);
    });

    it("are closed by their printed lines, without a change of the cluster file", async () => {
        const { files, discover, gaps } = cluster();
        const balancers = await discover();
        const printed = printedGaps(gapsText(await gaps(balancers)));
        assert.deepEqual(
            printed.map(({ id, hosts }) => `${id} ${hosts.join()}`),
            [
                "admin-socket lb1,lb2",
                "readyz-check lb1,lb2",
                "slow-check lb1,lb2",
                "nopreempt lb1,lb2",
                "shutdown-delay cp1,cp2,cp3",
            ],
        );
        for (const edit of printed.flatMap(({ edits }) => edits)) files[edit.file] = applyEdit(files[edit.file]!, edit);
        assert.deepEqual(await gaps(balancers), []);
        assert.doesNotMatch(files[KEEPALIVED]!, /MASTER/);
        // Longer than the 20 s that these health checks take.
        assert.match(files[MANIFEST]!, /--shutdown-delay-duration=25s/);
        assert.equal(parse(files[MANIFEST]!).spec.terminationGracePeriodSeconds, 85);
    });

    it("include a node's server that HAProxy has and the cluster file lacks", async () => {
        const { files, discover, gaps } = cluster();
        const balancers = await discover();
        const unlistedServerGaps = async (file: unknown) =>
            (await gaps(file)).filter(({ id }) => id === "unlisted-server");
        files[HAPROXY] +=
            `listen shop\n    bind :81\n    server a ${WORKER.address}:30081\n    server b 203.0.113.9:81\n`;
        const [gap, ...others] = await unlistedServerGaps(balancers);
        assert.deepEqual([gap?.hosts, gap?.affects, others], [["lb1", "lb2"], [WORKER.name], []]);
        assert.match(gap!.problem, /backend shop/);
        assert.deepEqual(await unlistedServerGaps(await discover()), []);
    });

    it("include such a server that HAProxy names by a DNS name", async () => {
        const { files, discover, gaps } = cluster();
        const balancers = await discover();
        files[HAPROXY] +=
            "listen shop\n    bind :81\n    server a cp2.example.org:81\n    server b cp3.example.org:81 disabled\n";
        const unlisted = (await gaps(balancers)).filter(({ id }) => id === "unlisted-server");
        assert.deepEqual(
            unlisted.map(({ affects }) => affects),
            [["cp2"]],
        );
    });

    it("are still found if resolving names times out", async () => {
        const { files, discover, gaps, remote } = cluster();
        const balancers = await discover();
        files[HAPROXY] += "listen shop\n    bind :81\n    server a cp2:81\n";
        const { exec } = remote;
        remote.exec = (host, command) =>
            command.startsWith("# quorate: resolve") ? Promise.reject(new Error("timed out")) : exec(host, command);
        assert.deepEqual(
            (await gaps(balancers)).map(({ id }) => id),
            ["admin-socket", "readyz-check", "slow-check", "nopreempt", "unlisted-server", "shutdown-delay"],
        );
    });

    it("name the settings with which the cluster's installer keeps the shutdown delay", async () => {
        const { discover, remote } = cluster();
        const inventory = inventoryWith(await discover());
        const advice = async (installer) => gapsText(await availabilityGaps(remote, { ...inventory, installer }));
        assert.match(await advice("kubeadm"), /ConfigMap kubeadm-config/);
        assert.match(await advice("kubespray"), /kube_kubeadm_apiserver_extra_args/);
    });

    it("keep a weighted check, and level the priorities in place of nopreempt", async () => {
        const { files, gaps } = cluster();
        files[`lb2:${KEEPALIVED}`] = FILES[KEEPALIVED]!.replace("MASTER", "BACKUP").replace("101", "100");
        const preemptionGaps = async () => (await gaps()).filter(({ id }) => id === "nopreempt");
        const found = await preemptionGaps();
        assert.deepEqual(
            found.map(({ hosts }) => hosts),
            [["lb1"]],
        );
        files[KEEPALIVED] = found[0]!.edits.reduce(applyEdit, files[KEEPALIVED]!);
        assert.equal(files[KEEPALIVED], files[`lb2:${KEEPALIVED}`]);
        assert.deepEqual(await preemptionGaps(), []);
    });

    it("shorten a slow check wherever its times are set, and keep the order of the lines", async () => {
        const { files, gaps } = cluster();
        files[HAPROXY] = `defaults\n    timeout check 10s\n${FILES[HAPROXY]}`
            .replace("fall 2", "fall 2 maxconn 9\n    timeout check 20s")
            .replace("6443 check", "6443 check inter 5s rise 3");
        const slowCheck = async () => printedGaps(gapsText(await gaps())).find(({ id }) => id === "slow-check");
        files[HAPROXY] = (await slowCheck()).edits.reduce(applyEdit, files[HAPROXY]);
        assert.equal(await slowCheck(), undefined);
        assert.match(files[HAPROXY], /default-server maxconn 9\n +server cp1_x \S+ check rise 3\n/);
    });

    it("replace keepalived's check of the API only where the VIP serves applications, on a free port", async () => {
        const { files, gaps } = cluster({ lb1: "port\t8404" });
        const vipCheck = async () => printedGaps(gapsText(await gaps())).find(({ id }) => id === "vip-check");
        assert.equal(await vipCheck(), undefined);
        files[KEEPALIVED] = FILES[KEEPALIVED].replace("{ true; }", "curl -k https://localhost:6443/healthz");
        const [frontend, ...rest] = (await vipCheck()).edits;
        files[HAPROXY] = applyEdit(files[HAPROXY], frontend);
        assert.deepEqual((await vipCheck()).edits, rest);
        const before = files[KEEPALIVED];
        files[KEEPALIVED] = rest.reduce(applyEdit, before);
        assert.equal(await vipCheck(), undefined);
        assert.match(files[KEEPALIVED], /weight -2\n +script .*127.0.0.1:8405\/alive/);
        Object.assign(files, { [KEEPALIVED]: before, [HAPROXY]: FILES[HAPROXY].replace(/listen database[^]*/, "") });
        assert.equal(await vipCheck(), undefined);
    });

    it("refuse only the control plane that is the one upstream of a worker's proxy", async () => {
        const upstreams = (...names) =>
            names
                .map((name) => `upstream\t${SAMPLE.hosts.find((each) => each.name === name)?.address ?? name}`)
                .join("\n");
        const gaps = await cluster({ w1: upstreams("cp1", "cp2"), w2: upstreams("cp1"), w3: upstreams(VIP) }).gaps();
        const check = PREFLIGHT.find(({ name }) => /proxies/.test(name));
        const refusal = (host, settings = {}) =>
            findingLines(check.evaluate({ facts: { gaps }, plan: { steps: [{ hosts: [host] }] }, settings })).join();
        assert.match(refusal("cp1"), /^on w2, .* no API server but that of cp1.*: list every control plane/);
        assert.deepEqual([refusal("cp2"), refusal("w2"), refusal("cp1", { acceptDowntime: true })], ["", "", ""]);
    });

    it("inspect 20 of 300 workers at a time, and hold up no other host for one that is unreachable", async () => {
        const { remote, discover } = cluster();
        const inventory = inventoryWith(await discover());
        const more = Array.from({ length: 297 }, (_, index) => ({ ...WORKER, name: `x${index}` }));
        let [running, most] = [0, 0];
        async function exec(host, script) {
            if (host.name === "x7") throw new Error("no SSH");
            if (!host.name.startsWith("x")) return remote.exec(host, script);
            most = Math.max(most, ++running);
            await new Promise(setImmediate);
            running--;
            return remote.exec(host, script);
        }
        const gaps = await availabilityGaps({ exec }, { ...inventory, hosts: [...inventory.hosts, ...more] });
        const unknown = gaps.filter(({ id }) => id === "unknown").map(({ affects }) => affects);
        assert.deepEqual([unknown, most], [[["x7"]], 20]);
    });

    it("include a nopreempt that state MASTER disables", async () => {
        const { files, gaps } = cluster();
        files[KEEPALIVED] = UNWEIGHTED.replace("priority 101", "nopreempt");
        const [edit] = (await gaps()).find(({ id }) => id === "nopreempt")!.edits;
        assert.deepEqual([edit!.remove, edit!.add], [["    state MASTER"], ["    state BACKUP"]]);
    });

    it("include a nopreempt that a later preempt line overrides", async () => {
        const { files, gaps } = cluster();
        files[KEEPALIVED] = UNWEIGHTED.replace("state MASTER", "nopreempt\n    preempt");
        files[`lb2:${KEEPALIVED}`] = files[KEEPALIVED]!.replace("101", "100");
        const [edit] = (await gaps()).find(({ id }) => id === "nopreempt")!.edits;
        assert.deepEqual([edit!.remove, edit!.add], [["    preempt"], []]);
    });

    it("name the included file that has a line to delete", async () => {
        const { files, gaps } = cluster({ lb1: "file\t/etc/keepalived/role\nline\tstate MASTER\nline\t}" });
        files[KEEPALIVED] = `vrrp_instance VI_1 {\nvirtual_ipaddress {\n${VIP}\n}`;
        const { edits } = printedGaps(gapsText(await gaps())).find(({ id }) => id === "nopreempt")!;
        assert.deepEqual(edits.at(-1), { file: "/etc/keepalived/role", remove: ["state MASTER"], add: [] });
    });

    it("put lines inside a block whose brace is on a separate line", async () => {
        const { files, gaps } = cluster();
        files[KEEPALIVED] = UNWEIGHTED.replace("VI_1 {", "VI_1\n{");
        for (const edit of (await gaps()).find(({ id }) => id === "nopreempt")!.edits)
            files[KEEPALIVED] = applyEdit(files[KEEPALIVED]!, edit);
        assert.match(files[KEEPALIVED]!, /VI_1\n\{\n +state BACKUP\n +nopreempt\n +priority 101/);
    });

    for (const [status, next] of Object.entries({
        "code: 401": /allow anonymous/,
        "code: 403": /allow anonymous/,
        "Layer4 timeout": /cp2_x failed: Layer4 timeout/,
    })) {
        it(`print no health check that an API server fails with ${status}`, async () => {
            const gap = (await cluster({}, { cp2: status }).gaps()).find(({ id }) => id === "readyz-check")!;
            assert.deepEqual(gap.edits, []);
            assert.match(gap.next, next);
        });
    }

    it("print no health check that could not be tried", async () => {
        const { gaps, remote } = cluster();
        const { exec } = remote;
        remote.exec = (host, command) =>
            command.startsWith("# quorate: try-readyz") ? Promise.reject(new Error("timed out")) : exec(host, command);
        assert.deepEqual((await gaps()).find(({ id }) => id === "readyz-check")!.edits, []);
    });

    it("do not report a check without a result as failed", async () => {
        const { gaps, remote } = cluster();
        const { exec } = remote;
        remote.exec = async (host, command) => {
            const result = await exec(host, command);
            return { ...result, stdout: result.stdout.replace(/^api\/cp2_x.*$/m, "") };
        };
        const { edits, next } = (await gaps()).find(({ id }) => id === "readyz-check")!;
        assert.deepEqual(edits, []);
        assert.match(next, /^quorate cannot try a check of \/readyz \(no result for api\/cp2_x\)/);
    });

    for (const [line, printed] of Object.entries({
        "default-server check-ssl ca-file /ca.crt": "default-server check check-ssl",
        "default-server ca-file /ca.crt\n http-check connect ssl\n option httpchk": "default-server check check-ssl",
        "default-server ca-file /ca.crt": "default-server check check-ssl",
        "default-server ca-file /ca.crt\n http-check connect ssl sni api\n option httpchk":
            "default-server check check-ssl",
        "default-server port 8080": undefined,
        "default-server track other/a": undefined,
    })) {
        it(`neither weaken nor break a check with ${JSON.stringify(line)}`, async () => {
            const { files, gaps } = cluster();
            files[HAPROXY] = FILES[HAPROXY]!.replace(/option httpchk[^]*fall 2/, line);
            const { edits } = (await gaps()).find(({ id }) => id === "readyz-check")!;
            assert.equal(edits[0]?.add.at(-1)?.trim(), printed);
        });
    }

    it("read a boolean flag as the API server does", async () => {
        for (const value of ["False", "0", "True"]) {
            const { files, gaps } = cluster();
            files[MANIFEST] += `    - --shutdown-send-retry-after=${value}\n`;
            assert.equal(gapsText(await gaps()).includes("retry-after=true"), value !== "True", value);
        }
    });

    it("name an unknown load balancer", async () => {
        const ids = async (more: Record<string, string>) => (await cluster(more).gaps({})).map(({ id }) => id);
        assert.deepEqual(await ids({}), ["unknown-balancer", "shutdown-delay"]);
    });

    it("are warnings in the plans that they affect, and a missing socket refuses none", async () => {
        const { discover, gaps } = cluster();
        const facts = sampleDisruptionFacts({
            inventory: inventoryWith(await discover()),
            balancers: ["lb1", "lb2"].map((balancer) => ({ balancer, unreachable: undefined, servers: [] })),
            gaps: await gaps(),
        });
        const warnings = (hosts: string[]) => {
            const selection = { hosts, roles: [], onlyRequired: false };
            const planned = checkedReboot(facts, {
                selection,
                maxParallelWorkers: 1,
                policy: "block",
                surge: false,
                runId: "r",
            });
            assert.equal(planned.kind, "plan", JSON.stringify(planned));
            return planned.warnings.join("\n");
        };
        assert.match(
            warnings(["lb1"]),
            /^lb1, lb2: HAProxy has no usable admin socket.*\n.*take the VIP back.*doctor.*$/,
        );
        assert.doesNotMatch(warnings(["cp1"]), /VIP/);
    });
});

describe("inspecting keepalived", () => {
    const host = bashHost();

    it("follows its command line and includes, and leaves the password on the host", () => {
        host().write("/etc/vrrp/main.conf", "include conf.d/*.conf\n");
        host().write("/etc/vrrp/conf.d/api.conf", FILES[KEEPALIVED]!.replace(`${VIP}/24 dev eth0`, "include ../vips"));
        host().write("/etc/vrrp/vips", `${VIP}/24\n`);
        const daemon = spawn("bash", ["-c", "read -r", "keepalived", "-f", host().at("/etc/vrrp/main.conf")]);
        try {
            host().fake("pgrep", `echo ${daemon.pid}`);
            host().fake("systemctl");
            const { stdout } = host().run(SHOW_KEEPALIVED);
            assert.doesNotMatch(stdout, /hunter2/);
            const { instance, state, priority, nopreempt } = parseKeepalived(parseDescribed(stdout), VIP)!;
            assert.deepEqual(
                [instance.file, state, priority, nopreempt],
                ["/etc/vrrp/conf.d/api.conf", "MASTER", 101, false],
            );
        } finally {
            daemon.kill();
        }
    });
});
