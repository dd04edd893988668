import assert from "node:assert/strict";
import type { V1Container, V1ContainerPort, V1Pod } from "@kubernetes/client-node";
import type { ApiCaller } from "../../../../../maintenance/adapters/kubernetes/client/apiCaller";
import { dnsQuery } from "../../../../../steps/proofs/dnsQuery";
import { openHostControl } from "../../../../../maintenance/adapters/host/hostControl";
import { ingressTargets } from "../../../../../maintenance/adapters/proofs/ingressCheck";
import { networkTargets } from "../../../../../maintenance/adapters/proofs/podNetworkCheck";
import { requestsOf } from "../../../../../maintenance/drain/objects/podView";
import {
    HostKeyError,
    RemoteError,
    UnreachableError,
    type Remote,
} from "../../../../../maintenance/adapters/ssh/remote";
import { hostsReachable } from "../../../../../maintenance/checks/hostsReachable";
import { runCommand } from "../../../../../maintenance/adapters/ssh/runCommand";
import { Duration } from "../../../../../model/duration";
import { DetachedHost } from "../../../../fakes/detachedHost";
import { fakeClock } from "../../../../fakes/fakeClock";
import { FakeRemote, type Script } from "../../../../fakes/fakeRemote";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { bashHost } from "../../../steps/bashHost";
import { bashRemote } from "../bashRemote";

const inventory = sampleInventory();
/** An API that only lists these pods. */
const apiWith = (pods: readonly V1Pod[]) =>
    ({ call: () => Promise.resolve(Buffer.from(JSON.stringify({ items: pods }))) }) as unknown as ApiCaller;
const open = (remote: Remote, pods: readonly V1Pod[] = []) =>
    openHostControl(remote, { inventory, route: undefined, api: apiWith(pods) });
const openScripted = (script: Script) => open(new FakeRemote(script));

describe("hosts over SSH", () => {
    it("reads the boot id", async () => {
        assert.equal(await openScripted({ boot_id: { stdout: "6f1c-1\n" } }).bootId("w1"), "6f1c-1");
    });

    it("applies --timeout to the boot ID query, and does not report a slow host as lost", async () => {
        const hanging = { start: () => ({ exit: new Promise(() => undefined), abort: () => undefined }) };
        const exec = (host, command, { timeout }) => runCommand(hanging, { host, command, timeout });
        const hosts = openHostControl({ exec }, { inventory, timeout: Duration.milliseconds(7) });
        const w1 = await hosts.bootId("w1").catch(({ message }) => message);
        const [{ found, next }] = hostsReachable.findings({ inventory, unreachable: { w1 } });
        assert.match(found, /timed out after 7ms/);
        assert.match(next, /^it may only be slow.*--timeout$/);
    });

    it("gives configuration tests --timeout, and at least 30 s", async () => {
        const exec = async (_, script, { timeout }) => ({
            code: 0,
            stdout: `${/test_seconds=\D*(\d+)/.exec(script)?.[1]}\n${timeout.wholeSeconds}`,
        });
        const limits = (seconds, boots) =>
            openHostControl({ exec }, { inventory, timeout: Duration.seconds(seconds) }).rebootObstacles("w1", boots);
        assert.deepEqual((await limits(20, true)).problems, ["30", "90"]);
        for (const boots of [true, false]) assert.deepEqual((await limits(100, boots)).problems, ["100", "300"]);
    });

    it("separates warnings about the next boot from problems", async () => {
        const exec = async () => ({ code: 0, stdout: "firewalld is stopped\nwarning br_netfilter is loaded\n" });
        const hosts = openHostControl({ exec }, { inventory, timeout: Duration.seconds(20) });
        assert.deepEqual(await hosts.rebootObstacles("w1", true), {
            problems: ["firewalld is stopped"],
            warnings: ["br_netfilter is loaded"],
        });
    });

    it("waits for a command whose timeout is longer than a timer can be", async () => {
        const exit = new Promise((_, reject) => setTimeout(() => reject(new Error("awaited")), 50));
        const slow = { start: () => ({ exit, abort: () => undefined }) };
        const exec = (host, command, { timeout }) => runCommand(slow, { host, command, timeout });
        const hosts = openHostControl({ exec }, { inventory, timeout: Duration.days(14) });
        await assert.rejects(hosts.rebootObstacles("w1", true), /awaited/);
    });

    it("reports whether a host needs a reboot, if the host can detect that", async () => {
        const answers = ["yes\n", "no\n", "unknown\n"].map((stdout) =>
            openScripted({ "reboot-required": { stdout } }).rebootRequired("w1"),
        );
        assert.deepEqual(await Promise.all(answers), [true, false, undefined]);
    });

    it("checks an API server's readiness from its own host", async () => {
        const answers = {
            "ok\n200": undefined,
            "\n401": undefined,
            "[+]ping ok\n[-]etcd failed: reason withheld\nreadyz check failed\n500":
                "/readyz says 500: etcd failed: reason withheld",
        };
        for (const [stdout, unready] of Object.entries(answers))
            assert.equal(await openScripted({ "127.0.0.1:6443/readyz": { stdout } }).unreadyApiServer("cp1"), unready);
        const refused = { code: 7, stdout: "\n000", stderr: "curl: (7) Failed to connect to 127.0.0.1 port 6443" };
        await assert.rejects(openScripted({ readyz: refused }).unreadyApiServer("cp1"), /Failed to connect to 127/);
    });

    it("requests a reboot that survives the connection", async () => {
        const remote = new FakeRemote({ "systemd-run": {} });
        assert.equal(await open(remote).reboot("w1"), true);
        assert.match(
            remote.requests[0]?.command ?? "",
            /^verb='?reboot'?$[^]*^systemd-run .*--no-block .* systemctl "\$verb"$/m,
        );
    });

    it("treats a connection that breaks during the request as a possible reboot, but no other error", async () => {
        const failing = (error: Error): Remote => ({ exec: () => Promise.reject(error), close: () => undefined });
        assert.equal(
            await open(failing(new RemoteError("w1", "the connection was lost during: x"))).reboot("w1"),
            false,
        );
        await assert.rejects(open(failing(new UnreachableError("w1", "no SSH"))).reboot("w1"), /no SSH/);
        await assert.rejects(open(failing(new HostKeyError("w1", "another key"))).reboot("w1"), /another key/);
        await assert.rejects(openScripted({ reboot: { code: 1, stderr: "denied" } }).reboot("w1"), /denied/);
    });

    it("stops and starts the API server in systemd units, once, even if the connection breaks", async () => {
        const inner = new FakeRemote({ "end_servers kube-apiserver": {}, readyz: {} });
        const detached = new DetachedHost(inner, { clock: fakeClock(), faults: ["answer", "during"] });
        await open(detached).stopApiServer("cp1", { withIngress: true });
        await open(detached).startApiServer("cp1");
        assert.deepEqual(detached.units, ["quorate-stop-api-server", "quorate-start-api-server"]);
        assert.equal(inner.requests.length, 2);
    });

    it("reports its last observation if the host dies while the API server stops or starts", async () => {
        const inner = new FakeRemote({ "end_servers kube-apiserver": {}, readyz: {} });
        const openDyingHost = () => open(new DetachedHost(inner, { clock: fakeClock(), faults: ["unreachable"] }));
        const reports: string[] = [];
        const report = (line: string) => void reports.push(line);
        await openDyingHost().stopApiServer("cp1", { withIngress: true, report });
        await openDyingHost().startApiServer("cp1", report);
        assert.deepEqual(reports, [
            "stopping the API server: cannot connect to SSH at 10.89.0.21:22; retrying",
            "starting the API server: cannot connect to SSH at 10.89.0.21:22; retrying",
        ]);
    });

    it("stops the pods behind the ingress backends together with the API server, and no others", async () => {
        const pod = (uid: string, spec: Partial<V1Pod["spec"]>): V1Pod => ({
            metadata: { uid },
            spec: { nodeName: "cp1", containers: [], ...spec },
        });
        const container = (port: object): V1Container[] => [{ name: "a", ports: [port as V1ContainerPort] }];
        const inner = new FakeRemote({ "end_servers kube-apiserver": {} });
        const pods = [
            pod("by-host-port", {
                terminationGracePeriodSeconds: 300,
                containers: container({ hostPort: 80, containerPort: 9999 }),
            }),
            pod("in-host-network", { hostNetwork: true, containers: container({ containerPort: 80 }) }),
            pod("elsewhere", { containers: container({ containerPort: 80 }) }),
            pod("other-port", { hostNetwork: true, containers: container({ containerPort: 10249 }) }),
        ];
        await open(new DetachedHost(inner), pods).stopApiServer("cp1", { withIngress: true });
        assert.match(inner.requests[0]?.command ?? "", /^ingress_pods=\(by-host-port:300 in-host-network:30\)$/m);
    });

    it("rejects a host that is not in the inventory", async () => {
        await assert.rejects(openScripted({}).bootId("w9"), /no host w9 in the inventory; expected one of lb1, lb2/);
    });
});

describe("the start and the stop of an API server", () => {
    const host = bashHost();

    it("stop each other first, because an abort after a killed run may find the other in progress", async () => {
        const programs = { systemctl: "", "systemd-run": "", pkill: "", pgrep: "exit 1", curl: "echo 200" };
        for (const [name, script] of Object.entries(programs)) host().fake(name, script);
        const hosts = open(new DetachedHost(bashRemote(host)));
        await hosts.stopApiServer("cp1", { withIngress: true });
        await hosts.startApiServer("cp1");
        const calls = host()
            .calls()
            .filter((call) => call.startsWith("systemctl"));
        assert.deepEqual(calls, [
            "systemctl stop quorate-start-api-server.service",
            "systemctl stop quorate-kubelet-return.timer",
            "systemctl stop kubelet",
            "systemctl stop quorate-stop-api-server.service",
            "systemctl stop quorate-kubelet-return.timer",
            "systemctl start --all quorate-kill-ingress-*.service",
            "systemctl start kubelet",
        ]);
    });
});

describe("a host's connectivity checks", () => {
    it("probe one ready pod on each other node, preferring one with a port", () => {
        const pod = (
            name: string,
            node: string,
            change: { port?: number; ready?: boolean; host?: boolean } = {},
        ): V1Pod => ({
            metadata: { namespace: "a", name },
            spec: {
                nodeName: node,
                hostNetwork: change.host ?? false,
                containers: [{ name: "c", ports: change.port === undefined ? [] : [{ containerPort: change.port }] }],
            },
            status: {
                podIP: `10.244.0.${name.length}`,
                conditions: [{ type: "Ready", status: change.ready === false ? "False" : "True" }],
            },
        });
        const targets = networkTargets(
            [
                pod("x", "w2"),
                pod("xx", "w2", { port: 8080 }),
                pod("xxx", "w3", { ready: false }),
                pod("xxxx", "w3", { host: true }),
                pod("xxxxx", "w1", { port: 80 }),
                pod("xxxxxx", "cp1"),
            ],
            "w1",
        );
        assert.deepEqual(targets, [
            { pod: "a/xx", node: "w2", address: "10.244.0.2", port: 8080 },
            { pod: "a/xxxxxx", node: "cp1", address: "10.244.0.6", port: 1 },
        ]);
    });

    it("probe this host's ingress, and get the expected response from another host", () => {
        const route = { hostHeader: "web.lab.test", path: "/hostname" };
        assert.deepEqual(ingressTargets(inventory, "cp2", [route], false), [
            {
                through: "10.89.0.22:80",
                reference: "10.89.0.21:80",
                nobody: "http://nobody.quorate.invalid/",
                urls: ["http://web.lab.test/hostname"],
            },
        ]);
        assert.equal(ingressTargets(inventory, "cp2", [route], true)[0]?.reference, undefined);
        assert.deepEqual(ingressTargets(inventory, "cp2", [{ path: "/" }], false)[0]?.urls, ["http://10.89.0.22:80/"]);
        assert.deepEqual(ingressTargets(inventory, "w1", [route], true), []);
    });

    it("send a valid DNS query", () => {
        const expected = "717501000001000000000000" + "0a6b756265726e65746573" + "056c6f63616c" + "00" + "00010001";
        assert.equal(dnsQuery("kubernetes.local").toString("hex"), expected);
    });
});

describe("the requests of a pod", () => {
    it("are counted as by the scheduler: sidecars keep running, and init containers run one at a time", () => {
        const container = (cpu: string, restartPolicy?: string) => ({
            name: "c",
            resources: { requests: { cpu, memory: "1Mi" } },
            ...(restartPolicy === undefined ? {} : { restartPolicy }),
        });
        const pod = (initContainers: V1Container[]): V1Pod => ({
            spec: { containers: [container("100m"), container("100m")], initContainers, overhead: { cpu: "10m" } },
        });
        assert.equal(requestsOf(pod([container("50m", "Always")])).cpu, 260);
        assert.equal(requestsOf(pod([container("50m", "Always"), container("1")])).cpu, 1060);
    });

    it("are the pod-level requests if it has any, plus its runtime's overhead", () => {
        const containers = [{ name: "c", resources: { requests: { cpu: "100m", memory: "1Mi" } } }];
        const spec = { containers, resources: { requests: { cpu: "2" } }, overhead: { cpu: "10m" } };
        assert.deepEqual(requestsOf({ spec }), { cpu: 2010, memory: 2 ** 20 });
    });
});
