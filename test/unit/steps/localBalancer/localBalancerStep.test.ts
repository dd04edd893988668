import assert from "node:assert/strict";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { renderLocalBalancer } from "../../../../steps/localBalancer/localBalancerScripts";
import { configWith, hostInput } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { fakeSystemd, loaded } from "../fakeServices";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills, reboot } from "../killedAtEachLine";

const CONFIG = "/etc/haproxy/quorate-local-balancer.cfg";
const UNIT = "quorate-local-balancer.service";

function step(change: (input: ClusterConfigInput) => void = () => undefined) {
    const config = configWith((input) => {
        input.endpoint.localBalancer = true;
        change(input);
    });
    const worker = config.hosts.find(({ name }) => name === "w1");
    assert.ok(worker);
    return renderLocalBalancer(worker, config);
}
const grown = step((input) => {
    input.hosts.push(hostInput("control-plane", "cp4", 24), hostInput("control-plane", "cp5", 25));
});

describe("the step of a node-local load balancer @slow", () => {
    const host = bashHost();
    const calls = (verb: string) =>
        host()
            .calls()
            .filter((call) => call === `systemctl ${verb} ${UNIT}`).length;

    beforeEach(() => {
        fakeSystemd(host(), { [UNIT]: [CONFIG] });
        host().fake("haproxy", 'for file; do :; done; ! grep wrong "$file"');
        host().fake("socat", 'echo "Pid: $$"');
    });

    it("starts a separate service, and leaves the distribution's configuration alone", () => {
        host().write("/etc/haproxy/haproxy.cfg", "somebody's\n");
        assert.ok(host().changes(step()).includes(CONFIG));
        assert.match(loaded(host(), UNIT), /server cp1 /);
        assert.equal(host().read("/etc/haproxy/haproxy.cfg"), "somebody's\n");
        assert.ok(
            !host()
                .calls()
                .some((call) => call.includes(" haproxy.service")),
        );
        assert.deepEqual(host().changes(step()), []);
    });

    it("adds a control plane by a reload, which cuts no connection", () => {
        host().changes(step());
        const restarts = calls("restart");
        host().changes(grown);
        assert.match(loaded(host(), UNIT), /server cp5 /);
        assert.deepEqual([calls("reload"), calls("restart")], [1, restarts]);
    });

    it("restores the working file if the old process keeps serving, and reloads again on the next run", () => {
        host().changes(step());
        const working = host().read(CONFIG);
        host().fake("socat", "echo 'Pid: 7'");
        host().fake("journalctl", "echo '[ALERT] cannot bind socket (Address already in use)'");
        const { code, stderr } = host().step({ ...grown, body: grown.body.replace("retry 30", "retry 0") });
        assert.equal(code, 1);
        assert.match(stderr, /HAProxy did not load its new configuration.*Address already in use.*were restored/);
        assert.deepEqual(
            [host().read(CONFIG), host().read(`/var/lib/quorate/baseline/files${host().at(CONFIG)}`)],
            [working, working],
        );
        host().fake("socat", 'echo "Pid: $$"');
        assert.match(host().changes(grown).join(), /service reload/);
    });

    it("keeps running unchanged if HAProxy rejects the configuration", () => {
        host().changes(step());
        const before = host().read(CONFIG);
        host().fake("haproxy", "echo line 7 is wrong; exit 1");
        const { code, stderr } = host().step(grown);
        assert.equal(code, 1);
        assert.match(stderr, /HAProxy refuses .*line 7 is wrong/);
        assert.equal(host().read(CONFIG), before);
        assert.equal(loaded(host(), UNIT), before);
    });

    it("rolls back a unit that does not start", () => {
        const right = step();
        host().changes(right);
        const path = `/etc/systemd/system/${UNIT}`;
        const before = host().read(path);
        host().fake("journalctl", "echo '[ALERT] no such option password=hunter2'");
        host().fake("systemctl", `[ "$1" != restart ] || ! grep -q wrong ${host().at(path)}`);
        const files = right.files.map((file) => (file.path === path ? { ...file, content: "wrong" } : file));
        assert.match(
            host().step({ ...right, files }).stderr,
            /so it was rolled back.*no such option password=\[redacted\]/,
        );
        assert.equal(host().read(path), before);
    });

    it("reaches the same end state when it is killed at any line of its first run, and the host boots @simulation", () => {
        assertSameStateAfterKills(host(), step(), { between: reboot });
    }).timeout(KILL_TIMEOUT_MS);

    it("reaches the same end state when it is killed at any line of a later change @simulation", () => {
        host().changes(step());
        assertSameStateAfterKills(host(), grown);
    }).timeout(KILL_TIMEOUT_MS);
});
