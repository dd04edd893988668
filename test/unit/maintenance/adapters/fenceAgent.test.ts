import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openFenceAgent, settingsHash } from "../../../../maintenance/adapters/power/fenceAgent";
import { openPowerControl } from "../../../../maintenance/adapters/power/powerControl";
import { withLockCheck } from "../../../../maintenance/base/lockGuard";
import { Duration } from "../../../../model/duration";

const PASSWORD = "hunter2-correct-horse";
const PYTHON = "HTTPSConnectionPool(host='b', port=443): Max retries exceeded (Caused by NewConnectionError('<x>";
const REPORT = `if [ "$(cat state)" = off ]; then echo "Status: OFF"; exit 2; fi; echo "Status: ON"`;
const WORKS = `if [ "$action" = status ]; then ${REPORT}; else echo "$action" >state; fi`;

describe("a fence agent", () => {
    let directory;
    const read = (name) => readFileSync(join(directory, name), "utf8");
    const actions = () => [...read("input").matchAll(/^action=(.*)/gm)].map(([, action]) => action);
    const settings = (body = WORKS, file = `# BMCs\nusername=admin\r\n\npassword=${PASSWORD}\n`) => {
        const [agent, optionsFile] = [join(directory, "fence_test"), join(directory, "options")];
        const start = `cd ${directory}; echo "$*" >>arguments; action=$(tee -a input | sed -n '$s/^action=//p')`;
        writeFileSync(agent, `#!/bin/sh\n${start}\n${body}\n`, { mode: 0o755 });
        writeFileSync(optionsFile, file);
        return { agent, optionsFile, options: { ip: "192.0.2.1" } };
    };
    const failure = (call) =>
        call.then(assert.fail, (error) => {
            assert.equal(error.name, "PowerError");
            assert.ok(!error.message.includes(PASSWORD), error.message);
            return error.message;
        });
    beforeEach(() => {
        directory = mkdtempSync(join(tmpdir(), "quorate-agent-"));
        writeFileSync(join(directory, "state"), "on");
        writeFileSync(join(directory, "input"), "");
    });
    afterEach(() => rmSync(directory, { recursive: true }));

    it("gets its options on standard input, with the action last", async () => {
        assert.equal(await openFenceAgent(settings()).status(), "on");
        assert.equal(read("input"), `username=admin\npassword=${PASSWORD}\nip=192.0.2.1\naction=status\n`);
        assert.equal(read("arguments"), "\n");
    });

    it("gets no comment as a part of a value, and every character of a password", async () => {
        const file =
            'username=admin # the default\nipport=443\t#\npasswd="a # b"  #old: "c"\nplug=web#2\npassword=x # y\n';
        await openFenceAgent(settings(WORKS, file)).status();
        assert.match(read("input"), /^username=admin\nipport=443\npasswd="a # b"\nplug=web#2\npassword=x # y\n/);
    });

    for (const [line, body] of [
        [`password=${PASSWORD} # rotated in May`, "exit 1"],
        ["plug=web #2", "exit 1"],
        ["lanplus=1 ; needed", `echo "Ignoring option 'lanplus' because it does not have value" >&2; ${WORKS}`],
    ])
        it(`that fails is reported with what may be a comment in ${line}`, async () => {
            const message = await failure(openFenceAgent(settings(body, line)).status());
            assert.match(message, RegExp(`value of ${line.split("=")[0]} in .*options .*comment`));
        });

    it("gets its device's address added to no_proxy", async () => {
        const before = { ...process.env };
        try {
            for (const [given, expected] of [
                ["a.test", "a.test,192.0.2.1"],
                ["*", "*"],
            ]) {
                process.env.no_proxy = given;
                await openFenceAgent(settings(`echo "$no_proxy $NO_PROXY" >direct; ${WORKS}`)).status();
                assert.equal(read("direct"), `${expected} ${expected}\n`);
            }
        } finally {
            delete process.env.no_proxy;
            Object.assign(process.env, before);
        }
    });

    it("is queried for the status before and after each change, and never gets the reboot action", async () => {
        const agent = openFenceAgent(settings());
        await agent.off();
        await agent.off();
        await agent.on();
        assert.deepEqual(actions(), ["status", "off", "status", "status", "status", "on", "status"]);
    });

    it("gets no power-off command after it has ignored an option", async () => {
        const warning = `echo "WARNING:root:Parse error: Ignoring unknown option 'pasword=${PASSWORD}'" >&2`;
        const message = await failure(openFenceAgent(settings(`${warning}; ${WORKS}`)).off());
        assert.match(message, /^fence_test does not accept the option pasword \(`.* -o metadata` lists its options\)$/);
        assert.deepEqual(actions(), ["status"]);
    });

    it("is reported with the place of each option that it has ignored", async () => {
        const warning = `printf "Ignoring unknown option '%s=x'\\n" username ip >&2`;
        const power = settings(`${warning}; ${WORKS}`);
        const message = await failure(openFenceAgent(power).status());
        assert.ok(message.includes(`username in ${power.optionsFile}, or the option ip in \`power.options\``), message);
    });

    for (const [what, body, expected] of [
        ["exits with 2 and no status", "exit 2", /exit status 2, and did not report the power status/],
        ["prints OFF and fails", 'echo "Status: OFF"; exit 1', /exit status 1/],
        ["reports success and leaves the power on", `[ $action = off ] || { ${REPORT}; }`, /power is not off/],
        ["quotes the password", `echo "2027 ERROR: bad ${PASSWORD}" >&2; exit 1`, /\(bad \[secret\]\)/],
        [
            "cannot connect",
            `echo "ERROR: ${PYTHON}: [Errno 113] No route to host'))" >&2; exit 1`,
            /\(No route to host\)/,
        ],
        ["hangs", "sleep 30", /timed out after 500ms/],
    ])
        it(`has not turned a host off if it ${what}`, async () => {
            const timeouts = what === "hangs" ? { status: Duration.milliseconds(500) } : undefined;
            assert.match(await failure(openFenceAgent(settings(body), timeouts).off()), expected);
        });

    for (const [what, power, expected] of [
        ["it is missing", () => ({ ...settings(), agent: "/missing" }), /is missing on this machine; install/],
        ["its file is missing", () => ({ ...settings(), optionsFile: "/missing" }), /\/missing cannot be read/],
        ["its file has a bare word", () => settings(WORKS, `a=b\n${PASSWORD}`), /line 2 of .* is not NAME=VALUE/],
        ["it passes its password as an argument", () => settings("# vmware_prepare_command"), /use fence_vmware_rest/],
        ["its Kg key has a zero byte", () => settings("# ipmitool_path", "hexadecimal_kg=010002"), /another key/],
        ["its password script fails", () => settings("# ipmitool_path", "passwd_script=false"), /exit status 1/],
        ["its file has an action", () => settings(WORKS, "action=reboot"), /line 1 of .*: action is set by quorate/],
    ])
        it(`is not called if ${what}`, async () => {
            assert.match(await failure(openFenceAgent(power()).off()), expected);
            assert.deepEqual(actions(), []);
        });

    it("gets no power-off command once the cluster lock is lost", async () => {
        const power = openPowerControl({}, { hosts: [{ name: "w1", power: settings() }] }, {});
        const lockLost = () => Promise.reject(new Error("the lock is lost"));
        await assert.rejects(
            withLockCheck(lockLost, () => power.off("w1")),
            /the lock is lost/,
        );
        assert.deepEqual(actions(), ["status"]);
    });

    it("never gets a false ssl_insecure, which the hash of its settings still includes", async () => {
        const power = settings(WORKS, "ssl_insecure=false");
        await openFenceAgent(power).status();
        assert.equal(read("input"), "ip=192.0.2.1\nssl=1\naction=status\n");
        assert.equal(settingsHash(power), "c686fceca50592bd974bf37cdd2058ca5177b8f7a80e5a0eb53b7e4a038dd419");
    });

    it("has a hash of its settings that changes with every option but the password", () => {
        const hash = (file, more = {}) => settingsHash({ ...settings(WORKS, file), ...more });
        const first = hash("ipport=623\npassword=a");
        assert.equal(hash("password=b\nipport=623"), first);
        assert.notEqual(hash("ipport=624\npassword=a"), first);
        assert.notEqual(hash("ipport=623\npassword=a", { options: { ip: "192.0.2.2" } }), first);
    });
});
