import assert from "node:assert/strict";
import { openHostControl } from "../../../../maintenance/adapters/host/hostControl";
import { RefusedError } from "../../../../maintenance/base/errors";
import { stopApiServer } from "../../../../maintenance/phases/apiServer/stopApiServer";
import { endpointWatch, watchedStopScript } from "../../../../steps/apiServer/watchedStopScript";
import { DetachedHost } from "../../../fakes/detachedHost";
import { kubeadmInventory } from "../../../fakes/kubeadmCluster";
import { bashHost } from "../../steps/bashHost";
import { bashRemote } from "../adapters/bashRemote";

describe("the endpoint while an API server stops @slow", function () {
    this.timeout(60_000);
    const host = bashHost();
    const kubelet = () =>
        host()
            .calls()
            .flatMap((call) => /^systemctl (\w+) kubelet$/.exec(call)?.[1] ?? []);
    /** Makes the endpoint return 200 until kubelet has stopped, and then the output of this shell command. */
    const afterStop = (response) =>
        host().fake("curl", `[[ $* == */version && -e ${host().at("/stopped")} ]] || exec echo 200\n${response}`);

    beforeEach(() => {
        for (const name of ["systemd-run", "pgrep", "ip"]) host().fake(name);
        host().fake("systemctl", `[ "$*" != "stop kubelet" ] || touch ${host().at("/stopped")}`);
    });

    async function stop({ inventory = kubeadmInventory(), seconds = 2, settings = {} } = {}) {
        const bash = bashRemote(host);
        const exec = async (target, script) =>
            target.name === "w1"
                ? { code: 255, stdout: "", stderr: "in repair" }
                : bash.exec(target, script.replace(/^failover_seconds=\d+/m, `failover_seconds=${seconds}`));
        const warnings = [];
        await stopApiServer({ withIngress: false }).run({
            host: { name: "cp1" },
            inventory,
            settings,
            action: { noun: "reboot", command: "quorate reboot" },
            ports: { hosts: openHostControl(new DetachedHost({ ...bash, exec }), { inventory }) },
            progress: { report() {}, warn: (line) => warnings.push(line) },
        });
        return warnings;
    }

    it("stays down: the host starts the server again without a further command, and the run is refused", async () => {
        afterStop("echo 000; exit 7");
        await assert.rejects(stop(), (error) => {
            assert.ok(error instanceof RefusedError);
            assert.match(error.message, /endpoint https:.* was down for 10s .* cp1.*move the VIP.*--accept-downtime/);
            return true;
        });
        assert.deepEqual(kubelet(), ["stop", "start"]);
    });

    it("may stay down if downtime is accepted", async () => {
        afterStop("echo 000; exit 7");
        await stop({ settings: { acceptDowntime: true } });
        assert.deepEqual(kubelet(), ["stop"]);
    });

    it("fails over, also to a server that refuses anonymous requests", async () => {
        afterStop(`mkdir ${host().at("/failed-once")} 2>/dev/null && echo 503 || echo 401`);
        assert.deepEqual(await stop({ seconds: 10 }), []);
        assert.deepEqual(kubelet(), ["stop"]);
    });

    it("is watched while the server is still exiting, and files are restored before kubelet starts", () => {
        afterStop("echo 429");
        host().fake("pgrep", `touch ${host().at("/killed")}`);
        const slowStop = `systemctl stop kubelet; retry 30 0.1 test -e ${host().at("/killed")} || echo "not killed"`;
        const watch = { ...endpointWatch(kubeadmInventory()), failoverSeconds: 2 };
        const { stdout } = host().run(watchedStopScript(watch, slowStop, "systemctl restore kubelet; exit 1"));
        assert.equal(stdout, "endpoint down\n");
        assert.deepEqual(kubelet(), ["stop", "restore", "start"]);
    });

    it("does not hide a stop that fails", async () => {
        afterStop("echo 200");
        host().fake("systemd-run", "exit 1");
        await assert.rejects(stop({ seconds: 10 }), /stopping the API server failed/);
    });

    it("is reported as unverified where the host reaches only itself", async () => {
        afterStop("echo 000");
        host().fake("ip", "echo 1: lo inet 10.89.0.10/32");
        assert.match((await stop()).join(), /its failover was not verified/);
        assert.deepEqual(kubelet(), ["stop"]);
    });

    it("is not stopped unverified in a strict run, unless downtime is accepted", async () => {
        afterStop("echo 000");
        host().fake("ip", "echo 1: lo inet 10.89.0.10/32");
        await assert.rejects(stop({ settings: { strict: true } }), /refused: .*cannot be probed.*without --strict/);
        assert.deepEqual(kubelet(), []);
        await stop({ settings: { strict: true, acceptDowntime: true } });
        assert.deepEqual(kubelet(), ["stop"]);
    });

    describe("that is a control plane's own address", () => {
        function stopWith(server: string, resolved: readonly string[], address = "10.89.0.21", hasWorkers = true) {
            const inventory = kubeadmInventory();
            inventory.endpoint = { ...inventory.endpoint, address };
            inventory.hosts = inventory.hosts.filter(({ role }) => hasWorkers || role !== "worker");
            host().write("/etc/kubernetes/kubelet.conf", `clusters:\n- cluster:\n    server: https://${server}:6443\n`);
            host().fake(
                "getent",
                `[[ '${server}' == "$3" || '${server}' == "[$3]" ]] && printf '%s STREAM\\n' ${resolved.join(" ")}`,
            );
            afterStop("echo 429");
            return stop({ inventory });
        }

        for (const [design, given] of Object.entries<Parameters<typeof stopWith>>({
            "a proxy on each node": ["localhost", ["::1", "127.0.0.1"]],
            "a proxy on IPv6 loopback": ["[::1]", ["::1"]],
            "localhost, and there are no workers": ["localhost", ["127.0.0.1"], undefined, false],
            "a name that leads each host to itself": ["lb.local", ["127.0.0.1"], "10.89.0.22"],
            "DNS round robin": ["api.example.org", ["10.89.0.21", "10.89.0.22", "10.89.0.23"]],
        }))
            it(`is not watched if nodes use ${design}`, async () => {
                assert.deepEqual(await stopWith(...given), []);
                assert.deepEqual(kubelet(), ["stop"]);
            });

        for (const resolved of [["10.89.0.21", "10.89.0.21", "2001:db8::21"], []])
            it(`is watched if nodes ${resolved.length > 0 ? "use it" : "cannot resolve its name"}`, () =>
                assert.rejects(
                    stopWith("api.example.org", resolved),
                    /refused: .*the endpoint is the address of cp1.*load balancer/,
                ));
    });
});
