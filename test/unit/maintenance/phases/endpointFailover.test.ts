import assert from "node:assert/strict";
import { openHostControl } from "../../../../maintenance/adapters/host/hostControl";
import { RefusedError } from "../../../../maintenance/base/refusedError";
import { stopApiServer } from "../../../../maintenance/phases/apiServer/stopApiServer";
import { endpointWatch, watchedStopScript } from "../../../../steps/apiServer/watchedStopScript";
import { DetachedHost } from "../../../fakes/detachedHost";
import { kubeadmInventory } from "../../../fakes/kubeadmCluster";
import { bashHost } from "../../steps/bashHost";
import { bashRemote } from "../adapters/bashRemote";

describe("the endpoint while an API server stops", function () {
    this.timeout(60_000);
    const host = bashHost();
    const kubelet = () =>
        host()
            .calls()
            .flatMap((call) => /^systemctl (\w+) kubelet$/.exec(call)?.[1] ?? []);
    /** The endpoint returns 200 until kubelet has stopped, and then what this shell prints. */
    const afterStop = (response) =>
        host().fake("curl", `[[ $* == */version && -e ${host().at("/stopped")} ]] || exec echo 200\n${response}`);

    beforeEach(() => {
        for (const name of ["systemd-run", "pgrep", "ip"]) host().fake(name);
        host().fake("systemctl", `[ "$*" != "stop kubelet" ] || touch ${host().at("/stopped")}`);
    });

    async function stop({ inventory = kubeadmInventory(), worker = "", seconds = 2, settings = {} } = {}) {
        const bash = bashRemote(host);
        const exec = async (target, script) =>
            target.role === "worker"
                ? { code: 0, stdout: worker, stderr: "" }
                : bash.exec(target, script.replace(/^failover_seconds=\d+/m, `failover_seconds=${seconds}`));
        const warnings = [];
        await stopApiServer({ withIngress: false }).run({
            host: { name: "cp1" },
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

    it("may be that server's own address only if workers have a node-local proxy", async () => {
        const inventory = kubeadmInventory();
        inventory.endpoint = { ...inventory.endpoint, address: "10.89.0.21" };
        afterStop("echo 000");
        const reset = host().save();
        assert.deepEqual(await stop({ inventory, worker: "local-proxy\tnginx\n" }), []);
        reset();
        await assert.rejects(stop({ inventory }), /refused: .*the endpoint is the address of cp1.*load balancer/);
    });
});
