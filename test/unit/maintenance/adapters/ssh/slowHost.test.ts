import assert from "node:assert/strict";
import { START_API_SERVER, stopApiServerScript } from "../../../../../steps/apiServer/apiServerScripts";
import { endConnectionsScript } from "../../../../../steps/virtualAddress/addressScripts";
import { RemoteError, type Remote } from "../../../../../maintenance/adapters/ssh/remote";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { bashHost } from "../../../steps/bashHost";
import { openBalancerControl } from "../../../../fakes/endpoint";

const CLIENT = "10.89.0.1:1001";
/** The output of the host's commands. No wait ever succeeds: no connection is idle, and no process exits. */
const PROGRAMS: Readonly<Record<string, string>> = {
    curl: "echo 503",
    kill: "",
    pgrep: "echo 77",
    ps: "echo 0::/kubepods/pod0b1c2d3e4f5061728394a5b6c7d8e9f0/1",
    sleep: "",
    socat: `read -r command
[ "$command" != "show info" ] || echo "Pid: $$"
[ "$command" != "show sess" ] || echo "0x7f1: proto=tcpv4 src=${CLIENT} fe=k8s-api be=k8s-api srv=cp1 ts=00"`,
    ss: `echo "0 0 10.89.0.10:6443 ${CLIENT} bbr lastsnd:1900 lastrcv:1950 lastack:1"`,
    systemctl: "",
    "systemd-run": "",
};

describe("waiting scripts on a host where each command takes a second, and each sleep three @slow", () => {
    const host = bashHost();
    const seconds = () => Number(host().read("/var/clock"));

    beforeEach(() => {
        host().write("/var/clock", "0");
        const clock = host().at("/var/clock");
        for (const [name, script] of Object.entries(PROGRAMS)) {
            const takes = name === "sleep" ? 3 : 1;
            host().fake(name, `echo $(($(cat "${clock}") + ${takes})) >"${clock}"\n${script}`);
        }
        host().fake("date", `cat "${clock}"`);
    });

    /** Gives up on a command that takes too long, as SSH does. */
    const remote: Remote = {
        async exec({ name }, command, { timeout } = {}) {
            const startedAt = seconds();
            const { code, stdout, stderr } = host().run(command);
            if (timeout !== undefined && seconds() - startedAt > timeout.wholeSeconds)
                throw new RemoteError(name, `timed out after ${timeout}`);
            return { code: code ?? 1, stdout, stderr };
        },
        close: () => undefined,
    };

    it("give up on API connections that are never idle, and report how many", async () => {
        assert.equal(await openBalancerControl(remote, sampleInventory()).endApiConnections("cp1"), 2);
    });

    it("allow that time for each backend of the API server", async () => {
        const inventory = sampleInventory();
        for (const { backends, frontends } of inventory.loadBalancers) {
            backends.push({ ...backends.find(({ purpose }) => purpose === "api"), name: "internal" });
            frontends.push({ ...frontends[0], backend: "internal", port: 7443 });
        }
        assert.equal(await openBalancerControl(remote, inventory).endApiConnections("cp1"), 2);
    });

    it("give up on VIP connections that do not close, and cut them", () => {
        const moving = { address: "10.89.0.10", apiPort: 6443, adminSocket: "/run/x.sock", ingressPorts: [80] };
        assert.equal(host().run(endConnectionsScript(moving, 15, 30)).stdout, "1\n");
        assert.ok(seconds() <= 75, `${seconds()} s`);
    });

    it("report in time that the API server did not stop or start", () => {
        const cases: readonly [string, number, RegExp][] = [
            [stopApiServerScript([]), 195, /^kube-apiserver still runs after SIGKILL; its disk may hang$/m],
            [START_API_SERVER, 135, /^kube-apiserver is not ready 120 s after .*; \/readyz says 503$/m],
        ];
        for (const [script, limit, expected] of cases) {
            const startedAt = seconds();
            assert.match(host().run(script).stderr, expected);
            assert.ok(seconds() - startedAt <= limit, `${seconds() - startedAt} s`);
        }
    });
});
