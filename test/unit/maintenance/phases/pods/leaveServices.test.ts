import assert from "node:assert/strict";
import { stopApiServer } from "../../../../../maintenance/phases/apiServer/stopApiServer";
import { stopKubelet } from "../../../../../maintenance/phases/departure/takeDown";
import { BOOT_ID_NOTE, rebootHost } from "../../../../../maintenance/phases/host/rebootHost";
import { Duration } from "../../../../../model/duration";
import { RebootingHost } from "../rebootingHost";
import { memoryReads } from "../../../../fakes/memoryReads";
import { podObject, sliceObject } from "../../../../fakes/podObjects";

/** A node with a DaemonSet's pod behind a Service. `events` has the changes, each with its second. */
function node({ name = "w1", service = {}, ingress = false, delay = "5s" } = {}) {
    const host = new RebootingHost(name);
    host.bootIds = ["b-1", "b-2"];
    const scope = { ...host.scope, host: { ...host.scope.host, ingress } };
    const { ports, settings } = scope;
    settings.sigtermDelay = Duration.parse(delay);
    const start = host.clock.monotonic();
    const events = [];
    const act = (event, result) => async () => {
        events.push(`${Math.floor((host.clock.monotonic() - start) / 1000)} ${event}`);
        return result;
    };
    const state = { isReady: true };
    const daemon = { name: "web", owner: "DaemonSet/web", node: name };
    const others = [{ name: "other", node: "w2" }];
    ports.reads = memoryReads({
        "v1/pods": [podObject(daemon)],
        "v1/services": [{ metadata: { namespace: "shop", name: "web" }, spec: service }],
        "discovery.k8s.io/v1/endpointslices": () => [sliceObject("web", state.isReady ? [daemon, ...others] : others)],
    });
    ports.pods.markUnready = async (_, { dryRun }) =>
        dryRun ? undefined : ((state.isReady = false), act("mark", undefined)());
    ports.kubelets = { disconnect: act("disconnect", undefined), reconnect: act("reconnect") };
    Object.assign(ports.hosts, {
        reboot: act("reboot", true),
        stopApiServer: act("stop API server"),
        stopKubelet: act("stop kubelet"),
    });
    return { host, scope, ports, state, events, reboot: () => rebootHost.run(scope).then(() => events) };
}

describe("a pod that stops with its host", () => {
    const LEFT = ["0 disconnect", "0 mark", "5 reboot"];

    it("leaves its Service 5 s before the reboot, while kubelet cannot report", async () =>
        assert.deepEqual(await node().reboot(), LEFT));

    it("leaves it if it is an ingress controller whose host is out of rotation", async () =>
        assert.deepEqual(await node({ service: { externalTrafficPolicy: "Local" }, ingress: true }).reboot(), LEFT));

    for (const [title, options] of Object.entries({
        "no other node can take its requests": { service: { publishNotReadyAddresses: true } },
        "another load balancer still uses its node": { service: { externalTrafficPolicy: "Local" } },
        "the delay is off": { delay: "0s" },
    }))
        it(`costs no time if ${title}`, async () => assert.deepEqual(await node(options).reboot(), ["0 reboot"]));

    it("leaves before a control plane's ingress pods stop, and the reboot does not wait again", async () => {
        const { scope, reboot } = node({ name: "cp1" });
        await stopApiServer({ withIngress: true }).run(scope);
        assert.deepEqual(await reboot(), ["0 disconnect", "0 mark", "5 stop API server", "5 disconnect", "5 reboot"]);
    });

    it("stays in its Service while only the API server restarts", async () => {
        const { scope, events } = node({ name: "cp1" });
        await stopApiServer({ withIngress: false }).run(scope);
        assert.deepEqual(events, ["0 stop API server"]);
    });

    it("is left alone, with its host, if the reboot of a killed run takes effect during the resume", async () => {
        const { host, scope, ports, reboot } = node();
        await scope.notes.write(BOOT_ID_NOTE, "b-1");
        host.bootIds = ["b-1", undefined, "b-2"];
        const { disconnect } = ports.kubelets;
        ports.kubelets.disconnect = () => ports.hosts.bootId("w1").then(disconnect);
        assert.deepEqual(await reboot(), []);
    });

    it("leaves again if kubelet has reconnected during a suspension, and the gate still comes last", async () => {
        const { host, scope, state, events, reboot } = node();
        scope.confirmOut = async () => (events.push("gate"), true);
        const { write } = scope.notes;
        let suspensions = 1;
        scope.notes.write = async (key, value) => {
            await write.call(scope.notes, key, value);
            if (value !== "left" || suspensions-- <= 0) return;
            await host.clock.pause(120_000);
            state.isReady = true;
        };
        assert.deepEqual((await reboot()).slice(-4), ["125 disconnect", "125 mark", "gate", "130 reboot"]);
    });

    it("leaves before a removed host is reset", async () => {
        const { scope, events } = node();
        await stopKubelet.run(scope);
        await scope.ports.hosts.reboot();
        assert.deepEqual(events, ["0 stop kubelet", "0 mark", "5 reboot"]);
    });

    it("is marked again if a status update of kubelet was in flight", async () => {
        const { ports, state, reboot } = node();
        const { markUnready } = ports.pods;
        let marks = 0;
        ports.pods.markUnready = (pod, options) =>
            markUnready(pod, options).finally(() => (state.isReady ||= !options.dryRun && marks++ === 0));
        assert.deepEqual(await reboot(), ["0 disconnect", "0 mark", "0 mark", "5 reboot"]);
    });

    it("gets the whole delay after a run that was killed in it", async () => {
        const { host, state, reboot } = node();
        host.notes.set("service-endpoints", "leaving");
        state.isReady = false;
        assert.deepEqual(await reboot(), ["0 disconnect", "5 reboot"]);
    });

    it("returns to its Service if the reboot is refused", async () => {
        const { ports, events, reboot } = node();
        ports.hosts.reboot = () => Promise.reject(new Error("its next boot may fail"));
        await assert.rejects(reboot(), /next boot/);
        assert.deepEqual(events, ["0 disconnect", "0 mark", "5 reconnect"]);
    });

    for (const [title, port, method, result, expected] of [
        ["RBAC forbids the patch", "pods", "markUnready", async () => "the cause", ["0 reboot"]],
        ["it would lose its graceful shutdown", "kubelets", "disconnect", async () => "the cause", ["0 reboot"]],
        ["its endpoints cannot be read", "reads", "list", () => Promise.reject(new Error("the cause")), ["25 reboot"]],
    ])
        it(`is a warning, and the host reboots, if ${title}`, async () => {
            const { host, ports, reboot } = node();
            ports[port][method] = result;
            assert.deepEqual(await reboot(), expected);
            assert.match(host.warnings.join("\n"), /^its pods may stop while Services still route .*the cause.*$/);
        });
});
