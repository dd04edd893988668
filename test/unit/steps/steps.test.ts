import assert from "node:assert/strict";
import { hostname } from "node:os";
import { renderHostScript } from "../../../steps/hostScript";
import { bashHost } from "./bashHost";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills, reboot } from "./killedAtEachLine";

const file = (content: string, mode = "0644") => ({ files: [{ path: "/etc/app/app.conf", mode, content }] });

describe("a step", () => {
    const host = bashHost();

    it("reports no change when everything is in place", () => {
        assert.deepEqual(host().changes({}), []);
        assert.equal(host().step({}).stdout, '{"changed":[]}\n');
    });

    it("reports each change once", () => {
        assert.deepEqual(host().changes(file("a")), ["/etc/app/app.conf"]);
        assert.deepEqual(host().changes(file("a")), []);
    });

    it("writes its other output to a log, not into its result", () => {
        const { stdout } = host().step({ body: "echo chatter; echo trouble >&2" });
        assert.equal(stdout, '{"changed":[]}\n');
        assert.match(host().read("/var/log/quorate/test.log"), /== \S+Z test\nchatter\ntrouble\n/);
    });

    it("that fails shows the tail of its log, and keeps the exit code", () => {
        const { code, stdout, stderr } = host().step({ body: "echo the reason\n(exit 7)\necho never" });
        assert.equal(code, 7);
        assert.equal(stdout, "");
        assert.match(stderr, /: step test failed with exit code 7; end of \/var\/log\/quorate\/test\.log:\n/);
        assert.match(stderr, /the reason/);
        assert.doesNotMatch(stderr, /never/);
    });

    it("fails if it uses an unset variable", () => {
        assert.notEqual(host().step({ body: 'echo "$missing"' }).code, 0);
    });

    it("that fails names the host as it is declared, not by its hostname", () => {
        host().write("/var/lib/quorate/owner", "cluster=sample\nhost=w7\n");
        assert.equal(host().step({ body: 'refuse "no disk"' }).stderr, "w7: no disk\n");
        assert.match(host().step({ body: "false" }).stderr, /^w7: step test failed/);
    });

    it("that refuses prints one sentence and no log", () => {
        const { code, stdout, stderr } = host().step({ body: 'echo chatter; refuse "no disk; add one"; echo never' });
        assert.equal(code, 1);
        assert.equal(stdout, "");
        assert.equal(stderr, `${hostname()}: no disk; add one\n`);
        assert.match(host().read("/var/log/quorate/test.log"), /no disk; add one/);
    });

    it("holds the host lock while it runs, and releases it", () => {
        const checksLock = "flock -n /run/quorate.lock true && changed free || changed taken";
        assert.deepEqual(host().changes({ body: checksLock }), ["taken"]);
        assert.equal(host().run("flock -n /run/quorate.lock echo free").stdout, "free\n");
    });
});

describe("the shell function put_file", () => {
    const host = bashHost();

    it("changes a file whose content or mode differs", () => {
        host().changes(file("a"));
        assert.deepEqual(host().changes(file("b")), ["/etc/app/app.conf"]);
        assert.equal(host().read("/etc/app/app.conf"), "b\n");
        assert.deepEqual(host().changes(file("b", "0600")), ["/etc/app/app.conf"]);
        assert.equal(host().mode("/etc/app/app.conf"), "0600");
        assert.deepEqual(host().changes(file("b", "0600")), []);
    });

    it("leaves no staged file behind", () => {
        host().changes(file("a"));
        host().changes(file("a"));
        assert.equal(host().run("ls -A /etc/app").stdout, "app.conf\n");
    });

    it("keeps a copy of the original file only", () => {
        host().write("/etc/app/app.conf", "theirs\n");
        host().changes(file("ours"));
        host().changes(file("ours, later"));
        assert.equal(host().original("/etc/app/app.conf"), "theirs\n");
        assert.equal(host().read("/var/lib/quorate/files"), "/etc/app/app.conf\n");
    });

    it("does not take over a file that is already right", () => {
        host().write("/etc/app/app.conf", "a\n");
        assert.deepEqual(host().changes(file("a")), []);
        assert.equal(host().exists("/var/lib/quorate/files"), false);
    });
});

describe("the shell function is_changed", () => {
    const host = bashHost();
    const stepChecking = (prefix: string) => ({ ...file("a"), body: `if is_changed ${prefix}; then changed yes; fi` });

    it("reports whether this run changed something below a path", () => {
        assert.deepEqual(host().changes(stepChecking("/etc/app/")), ["/etc/app/app.conf", "yes"]);
        assert.deepEqual(host().changes(stepChecking("/etc/app/")), []);
    });

    it("is false for another path", () => {
        assert.deepEqual(host().changes(stepChecking("/etc/other/")), ["/etc/app/app.conf"]);
    });
});

describe("a step's list of changes", () => {
    const host = bashHost();
    const stepChecking = { ...file("a"), body: "if is_changed /etc/app/; then changed reloaded; fi" };

    it("is acted on and reported by the run that completes an interrupted one", () => {
        assert.equal(host().step({ ...stepChecking, body: "kill -KILL $$" }).code, null);
        assert.deepEqual(host().changes(stepChecking), ["/etc/app/app.conf", "reloaded"]);
        assert.deepEqual(host().changes(stepChecking), []);
    });

    it("outlives a boot of the host", () => {
        host().step({ ...stepChecking, body: "kill -KILL $$" });
        reboot(host());
        assert.deepEqual(host().changes(stepChecking), ["/etc/app/app.conf", "reloaded"]);
    });

    it("counts in pipes and subshells, too", () => {
        const body = "echo b | put_file 0644 /etc/app/app.conf; is_changed /etc/app/ && (changed reloaded)";
        assert.deepEqual(host().changes({ body }), ["/etc/app/app.conf", "reloaded"]);
    });

    it("is separate for each step", () => {
        host().step({ ...stepChecking, body: "exit 1" });
        assert.deepEqual(host().changes({ ...stepChecking, step: "other" }), []);
    });

    it("is cleared after the result, also by steps that print their own", () => {
        assert.equal(host().step({ ...stepChecking, body: "echo mine >&3", output: "own" }).stdout, "mine\n");
        assert.deepEqual(host().changes(stepChecking), []);
    });

    it("is kept if the result could not be printed", () => {
        host().step({ ...file("a"), body: "exec 3>&-" });
        assert.deepEqual(host().changes(stepChecking), ["/etc/app/app.conf", "reloaded"]);
    });

    it("is reported as valid JSON, whatever is in a name", () => {
        const name = 'a "quoted" \\ name';
        assert.deepEqual(host().changes({ settings: { name }, body: 'changed "$name"' }), [name]);
    });

    it("takes one line", () => {
        const { code, stderr } = host().step({ body: "changed $'two\nlines'" });
        assert.equal(code, 1);
        assert.match(stderr, /a change takes one line/);
    });

    it("reaches the same end state when the step is killed at any line @simulation", () => {
        host().write("/etc/app/app.conf", "theirs\n", 0o600);
        host().changes({ files: [{ path: "/etc/app/other.conf", mode: "0644", content: "older" }] });
        const files = ["app", "new", "other"].map((name) => ({
            ...{ path: `/etc/app/${name}.conf`, mode: "0640", content: "ours" },
        }));
        const body = "if is_changed /etc/app/; then cat /etc/app/*.conf >/run/loaded; fi";
        assertSameStateAfterKills(host(), { files, body });
        assert.equal(host().original("/etc/app/app.conf"), "theirs\n");
    }).timeout(KILL_TIMEOUT_MS);
});

describe("the host lock of a step", () => {
    const host = bashHost();

    it("can be taken by root only", () => {
        host().changes({});
        assert.equal(host().mode("/run/quorate.lock"), "0600");
        host().write("/run/quorate.lock", "", 0o644);
        host().changes({});
        assert.equal(host().mode("/run/quorate.lock"), "0600");
    });
});

describe("the ownership marker that a step requires", () => {
    const host = bashHost();
    const MARK = "/var/lib/quorate/owner";

    it("is checked again after taking the lock, because the host may have been reset during the wait", () => {
        host().write(MARK, "cluster=sample\nhost=w1\n");
        host().fake("flock", `rm ${host().at(MARK)}`);
        const script = { step: "test", body: "", bringsLibrary: true, ...file("a") };
        const { code, stdout, stderr } = host().run(renderHostScript(script, { cluster: "sample", host: "w1" }));
        assert.equal(code, 1);
        assert.equal(stdout, "");
        assert.match(stderr, /owner does not name cluster sample and host w1: /);
        for (const path of ["/etc/app/app.conf", "/var/log/quorate"]) assert.equal(host().exists(path), false, path);
    });
});

describe("the shell function ensure_service", () => {
    const host = bashHost();
    const systemctl = (answers: Readonly<Record<string, number>>) =>
        host().fake(
            "systemctl",
            `case $1 in ${Object.entries(answers)
                .map(([verb, code]) => `${verb}) exit ${code} ;;`)
                .join(" ")} esac`,
        );

    it("enables and starts a service that is disabled and stopped", () => {
        systemctl({ "is-enabled": 1, "is-active": 3 });
        assert.deepEqual(host().changes({ body: "ensure_service app.service" }), [
            "app.service enabled",
            "app.service started",
        ]);
        assert.deepEqual(
            host()
                .calls()
                .filter((call) => !call.includes(" is-")),
            ["systemctl enable --quiet app.service", "systemctl start app.service"],
        );
    });

    it("leaves a running service alone", () => {
        systemctl({ "is-enabled": 0, "is-active": 0 });
        assert.deepEqual(host().changes({ body: 'ensure_service app.service ""' }), []);
    });

    it("reloads a running service whose files changed", () => {
        systemctl({ "is-enabled": 0, "is-active": 0 });
        assert.deepEqual(host().changes({ body: "ensure_service app.service reload" }), ["app.service reload"]);
        assert.equal(host().calls().at(-1), "systemctl reload app.service");
    });

    it("starts a stopped service instead of reloading it", () => {
        systemctl({ "is-enabled": 0, "is-active": 3 });
        assert.deepEqual(host().changes({ body: "ensure_service app.service reload" }), ["app.service started"]);
    });
});
