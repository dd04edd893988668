import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { START_API_SERVER, stopApiServerScript } from "../../../steps/apiServer/apiServerScripts";
import { bashHost } from "./bashHost";

const UID = "7b0f0e0c-1111-4222-8333-444444444444";

describe("an ingress container that keeps running after SIGTERM", () => {
    const host = bashHost();
    let container;

    beforeEach(async () => {
        container = spawn("bash", ["-c", "trap '' TERM; echo ready; exec cat"]);
        await once(container.stdout, "data");
        for (const name of ["systemctl", "curl"]) host().fake(name);
        host().fake("pgrep", "exit 1");
        // It is PID 1 of a container in the pod's cgroup.
        host().fake("find", `echo ${container.pid}`);
        host().fake("awk", "echo 1");
        host().fake("systemd-run", `[[ $* != *--on-active=45\\ * ]] || echo "\${@: -1}" >${host().at("/timer")}`);
    });
    afterEach(() => container.kill("SIGKILL"));

    /** Stops the API server, and fires the grace period's timer while the PID is in this cgroup. Resolves to the exit signal. */
    async function signalAfterGracePeriod(cgroup) {
        const exited = once(container, "exit");
        assert.equal(host().run(stopApiServerScript([{ uid: UID, graceSeconds: 45 }])).code, 0);
        host().write("/cgroup", `0::/${cgroup}\n`);
        host().run(host().read("/timer").replace(`/proc/${container.pid}/cgroup`, host().at("/cgroup")));
        container.stdin.on("error", () => undefined).end();
        return (await exited)[1];
    }

    for (const cgroup of [`kubepods/burstable/pod${UID}/1`, `kubepods-pod${UID.replaceAll("-", "_")}.slice/1`])
        it(`is killed after its grace period in ${cgroup}, so that kubelet restarts it`, async () => {
            assert.equal(await signalAfterGracePeriod(cgroup), "SIGKILL");
        });

    it("is killed by a rollback before kubelet starts, and not later under traffic", () => {
        host().fake("curl", "printf 200");
        host().run(stopApiServerScript([{ uid: UID, graceSeconds: 45 }]));
        assert.equal(host().run(START_API_SERVER).code, 0);
        const calls = host().calls().join("\n");
        assert.match(calls, /--unit=(\S+)-\d+ [^]*systemctl start --all \1-\*\.service\nsystemctl start kubelet/);
    });

    it("is told apart from a process that has reused its PID", async () => {
        assert.equal(await signalAfterGracePeriod("system.slice/postgresql.service"), null);
    });
});
