import assert from "node:assert/strict";
import { mkdirSync, rmSync } from "node:fs";
import type { ClusterConfigInput } from "../../../../model/clusterConfig";
import { Duration } from "../../../../model/duration";
import { RELOAD_DEFERRED } from "../../../../steps/loadBalancer/haproxyConfig";
import { renderLoadBalancer } from "../../../../steps/loadBalancer/loadBalancerScript";
import { configWith, OTHER_HOST_KEY } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { loaded } from "../fakeServices";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills, reboot } from "../killedAtEachLine";
import { withoutPacketFilter } from "../packetFilter/withoutPacketFilter";
import { fakeBalancer, HAPROXY, KEEPALIVED, POUND } from "./fakeBalancer";

function step(change?: (input: ClusterConfigInput) => void) {
    const config = configWith(change);
    const [lb1] = config.hosts;
    assert.ok(lb1);
    return withoutPacketFilter(renderLoadBalancer(lb1, config));
}

const slower = step((input) => {
    input.endpoint.advertInterval = "2s";
    input.endpoint.connectTimeout = "9s";
});

const dropIn = (program: string) => `/etc/systemd/system/${program}.service.d/quorate.conf`;

describe("the step of a load balancer @slow", () => {
    const host = bashHost();
    beforeEach(() => fakeBalancer(host()));

    it("starts both services with the configurations in place", () => {
        const changes = host().changes(step());
        assert.ok(changes.includes(HAPROXY) && changes.includes(KEEPALIVED), String(changes));
        assert.match(loaded(host(), "keepalived.service"), /^ {4}interface eth0$/m);
        assert.deepEqual(host().changes(step()), []);
    });

    it("reloads keepalived for a new advertisement interval or new peers", () => {
        host().changes(step());
        host().changes(slower);
        assert.match(loaded(host(), "keepalived.service"), /advert_int 2\n/);
        host().changes(step((input) => (input.hosts[1]!.address = "10.89.0.13")));
        assert.match(loaded(host(), "keepalived.service"), /unicast_peer \{\n\s+10\.89\.0\.13\n/);
    });

    it("closes the old worker's API connections when the only API server gets peers, and at no other reload", () => {
        const closedConnections = (script: ReturnType<typeof step>) => {
            host().write("/closed", "");
            host().changes({ ...script, body: script.body.replace("$(master_socket)", "/master") });
            return host().read("/closed");
        };
        host().fake("ss", "echo '0 0 10.89.0.10:6443 10.89.0.1:1001 lastsnd:9000 lastrcv:9000'");
        host().fake(
            "socat",
            `read -r command
case "$command" in
"show proc") printf '%s\\n' '# workers' '8 worker' '# old workers' '7 worker' ;;
*"show sess") [ -s ${host().at("/closed")} ] || echo '0x1: proto=tcpv4 src=10.89.0.1:1001 fe=k8s-api be=k8s-api age=1m2s ' ;;
*shutdown*) echo "$command" >>${host().at("/closed")} ;;
*) echo "Pid: $$" ;;
esac`,
        );
        const single = step((input) => (input.hosts = input.hosts.filter(({ name }) => !/^cp[23]$/.test(name))));
        assert.deepEqual([single, step(), slower].map(closedConnections), ["", "@!7; shutdown session 0x1;\n", ""]);
        closedConnections(single);
        host().step({ ...step(), body: step().body.replace(/^ensure_haproxy haproxy.*/m, "exit 9") });
        assert.match(closedConnections(step()), /shutdown session/);
    });

    it("returns a control plane that was reinstalled under its name to rotation, and no other", () => {
        const sentCommands = (script: ReturnType<typeof step>) => {
            host().write("/sent", "");
            assert.ok(!host().changes(script).includes(HAPROXY));
            return host().read("/sent");
        };
        host().changes(step());
        host().fake("socat", `grep 'set server' >>${host().at("/sent")}; echo "Pid: $$"`);
        const reinstalled = step((input) => (input.hosts.find(({ name }) => name === "cp2")!.hostKey = OTHER_HOST_KEY));
        const ready = (name) =>
            `set server k8s-api/${name} state ready;set server k8s-api-unchecked/${name} state ready;\n`;
        assert.deepEqual([step(), reinstalled, reinstalled].map(sentCommands), ["", ready("cp2"), ""]);

        // quorate 0.1.0 did not record the machines, so each may be new.
        rmSync(host().at("/etc/haproxy/quorate/api-machines"));
        assert.equal(sentCommands(step()), ["cp1", "cp2", "cp3"].map(ready).join(""));
    });

    it("makes systemd restart both after a crash, without restarting them now", () => {
        host().changes({
            ...step(),
            files: (step().files ?? []).filter(({ path }) => !path.endsWith(".d/quorate.conf")),
        });
        const changes = host().changes(step());
        assert.deepEqual(changes, [dropIn("haproxy"), dropIn("keepalived")]);
        assert.equal(
            [
                ...host()
                    .read("/services/units")
                    .matchAll(/^Restart=always$/gm),
            ].length,
            2,
        );
    });

    for (const [program, file] of [
        ["HAProxy", HAPROXY],
        ["keepalived", KEEPALIVED],
    ] as const) {
        it(`leaves the running services unchanged when ${program} rejects its configuration`, () => {
            host().changes(step());
            const before = [host().read(HAPROXY), host().read(KEEPALIVED)];
            host().fake(program.toLowerCase(), "echo line 7 is wrong; exit 1");
            const { code, stderr } = host().step(slower);
            assert.equal(code, 1);
            assert.match(stderr, new RegExp(`${program} refuses .*line 7 is wrong`));
            assert.deepEqual([host().read(HAPROXY), host().read(KEEPALIVED)], before);
            assert.equal(
                loaded(host(), file.includes("haproxy") ? "haproxy.service" : "keepalived.service"),
                host().read(file),
            );
        });
    }

    it("starts Pound if it is configured, and restarts it only for its own changes", () => {
        const pound = (change: (input: ClusterConfigInput) => void = () => undefined) =>
            step((input) => {
                input.endpoint.kind = "pound";
                change(input);
            });
        assert.ok(host().changes(pound()).includes(POUND));
        assert.deepEqual(host().changes(pound()), []);
        assert.match(loaded(host(), "pound.service"), /^ListenHTTPS "k8s-api"$/m);
        const checked = host().changes(pound((input) => (input.endpoint.apiCheck = { fall: 3 })));
        assert.deepEqual(
            checked.filter((change) => change.includes("pound")),
            [],
        );
        const waiting = host().changes(pound((input) => (input.endpoint.streamTimeout = "2h")));
        assert.ok(waiting.includes("pound.service restart"), String(waiting));
    });

    it("restores the working file if the old process keeps serving, and reloads again on the next run", () => {
        host().changes(step());
        const working = host().read(HAPROXY);
        host().fake("socat", "cat >/dev/null; echo 'Pid: 7'");
        host().fake("journalctl", "echo '[ALERT] cannot bind socket (Address already in use)'");
        const { code, stderr } = host().step({ ...slower, body: slower.body.replace("retry 30", "retry 0") });
        assert.equal(code, 1);
        assert.match(stderr, /HAProxy did not load its new configuration.*Address already in use.*were restored/);
        assert.deepEqual(
            [host().read(HAPROXY), host().read(`/var/lib/quorate/baseline/files${host().at(HAPROXY)}`)],
            [working, working],
        );
        host().fake("socat", 'cat >/dev/null; echo "Pid: $$"');
        assert.match(host().changes(slower).join(), /service reload/);
    });

    it("restores the working file after an interrupted run has replaced it, if systemctl fails", () => {
        host().changes(step());
        const working = host().read(HAPROXY);
        host().step({ ...slower, body: slower.body.replace(/^ensure_haproxy haproxy.*/m, "exit 9") });
        assert.notEqual(host().read(HAPROXY), working);
        host().fake("systemctl", '[ "$1" != reload ] || { echo "Job failed" >&2; exit 1; }');
        host().fake("journalctl");
        assert.match(host().step(slower).stderr, /did not load its new configuration \(Job failed\)/);
        assert.equal(host().read(HAPROXY), working);
    });

    describe("whose HAProxy runs without idle-close-on-response", () => {
        const option = "    option idle-close-on-response\n";
        const hasLoadedOption = () => loaded(host(), "haproxy.service").includes(option);
        beforeEach(() => {
            const files = step().files!.map((file) => ({ ...file, content: file.content.replace(option, "") }));
            host().changes({ ...step(), files });
            mkdirSync(host().at("/run/haproxy"), { recursive: true });
        });

        it("defers the reload while it has the VIP", () => {
            host().changes(step());
            assert.deepEqual([host().read(HAPROXY).includes(option), hasLoadedOption()], [true, false]);
            assert.match(host().read(RELOAD_DEFERRED), /^\d+\n$/);
            assert.deepEqual(host().changes(step()), []);
        });

        it("reloads without the VIP", () => {
            host().fake("ip", '[[ $* == *10.89.0.10 ]] || echo "2: eth0    inet 10.89.0.11/24 scope global eth0"');
            host().changes(step());
            assert.ok(hasLoadedOption());
        });

        it("reloads for any other change", () => {
            host().changes(slower);
            assert.ok(hasLoadedOption());
        });
    });

    it("refuses a Pound that is too old", () => {
        host().fake("pound", 'echo "pound (pound) 3.0.2"');
        const { code, stderr } = host().step(step((input) => (input.endpoint.kind = "pound")));
        assert.equal(code, 1);
        assert.match(stderr, /Pound 3\.0\.2 is installed; 4\.16 or newer is needed/);
    });

    it("reaches the same end state when it is killed at any line of its first run, and the host boots @simulation", () => {
        assertSameStateAfterKills(host(), step(), { between: reboot });
    }).timeout(KILL_TIMEOUT_MS);

    it("reaches the same end state when it is killed at any line of a later change @simulation", () => {
        host().changes(step());
        assertSameStateAfterKills(host(), slower);
    }).timeout(KILL_TIMEOUT_MS);
});

describe("keepalived after a crash", () => {
    for (const advertInterval of ["100ms", "500ms", "2s"]) {
        it(`restarts after others have had four times ${advertInterval} to take the VIP, and drops its own copy`, () => {
            const changed = step((input) => (input.endpoint.advertInterval = advertInterval));
            const content = changed.files?.find(({ path }) => path === dropIn("keepalived"))?.content ?? "";
            const delay = Duration.parse(/^RestartSec=(.*)$/m.exec(content)?.[1] ?? "");
            assert.ok(delay.isLongerThan(Duration.parse(advertInterval).times(4)), content);
            assert.match(content, /^ExecStartPre=-ip -4 address flush scope global to 10\.89\.0\.10\/32$/m);
        });
    }
});
