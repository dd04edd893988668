import assert from "node:assert/strict";
import { acceptHost } from "../../../../../maintenance/actions/accept/acceptHost";
import { HostKeyError, RemoteError, UnreachableError } from "../../../../../maintenance/adapters/ssh/remote";
import { renderSettings } from "../../../../../steps/hostScript";
import { sharedScriptsDigest } from "../../../../../steps/shared/sharedScripts";
import { fakeClock } from "../../../../fakes/fakeClock";
import { bashHost } from "../../../steps/bashHost";
import { MARK, makeAcceptable, acceptScript, contents } from "../../../steps/host/acceptableHost";

describe("the first step on a host", () => {
    const host = bashHost();
    let reported;

    /** @param failures the errors of successive login attempts */
    function accept(failures = [], scripts = sharedScriptsDigest()) {
        reported = "";
        const remote = {
            exec: async (_, command, { stdin } = {}) => {
                if (failures.length > 0) throw failures.shift();
                return host().run(`export LC_ALL=C\n${command}`, stdin);
            },
        };
        const settings = renderSettings(acceptScript().settings).join("\n");
        const report = (text) => (reported += text);
        return acceptHost({ host: { name: "w1" }, scripts }, settings, { remote, clock: fakeClock(), report });
    }

    it("copies the shared scripts to a host that passes the preflight checks", async () => {
        makeAcceptable(host());
        assert.equal(await accept(), 0);
        assert.ok(host().exists(MARK) && host().exists("/var/lib/quorate/scripts"));
    });

    it("leaves nothing on a host that fails them, and reports why", async () => {
        const before = contents(makeAcceptable(host(), { uname: "echo 5.4.0" }));
        assert.equal(await accept(), 1);
        assert.match(reported, /preflight checks failed[^]*kernel is 5\.4\.0/);
        assert.deepEqual(contents(host()), before);
    });

    it("refuses a new node with another node's hostname, but not a node of the cluster", async () => {
        const withHostnames = (hostnames) => {
            reported = "";
            const exec = async ({ name }, command, { stdin } = {}) => {
                if (hostnames[name] === undefined) throw new UnreachableError(name, "down");
                return host().run(`export LC_ALL=C\nHOSTNAME=${hostnames[name]}\n${command}`, stdin);
            };
            const compared = ["cp1", "w2", "w3"].map((name) => ({ name }));
            return acceptHost(
                { host: { name: "w1" }, scripts: sharedScriptsDigest(), compared },
                renderSettings(acceptScript().settings).join("\n"),
                { remote: { exec }, clock: fakeClock(), report: (text) => (reported += text) },
            );
        };
        const before = contents(makeAcceptable(host()));
        const clones = { cp1: "vm-21", w1: "debian", w2: "debian" };
        assert.equal(await withHostnames(clones), 1);
        assert.match(reported, /its hostname, debian, is also that of w2, .*hostnamectl set-hostname w1/);
        assert.deepEqual(contents(host()), before);
        assert.equal(await withHostnames({ ...clones, w1: "w1" }), 0);
        assert.equal(await withHostnames(clones), 0);
    });

    it("waits for a host that boots, and for cloud-init to install its keys", async () => {
        makeAcceptable(host());
        const failures = [
            new UnreachableError("w1", "down"),
            new HostKeyError("w1", "key"),
            new RemoteError("w1", "login"),
        ];
        assert.equal(await accept(failures), 0);
        assert.match(reported, /^w1: down; retrying for 240s/);
    });

    it("gives up after some minutes, and immediately if sudo refuses", async () => {
        await assert.rejects(accept(Array(500).fill(new UnreachableError("w1", "down"))), /down/);
        await assert.rejects(accept([new RemoteError("w1", "sudo", 1)]), /sudo/);
    });

    it("refuses steps that were rendered for other scripts", () =>
        assert.rejects(accept([], "0"), /different scripts; .*npm run build/));
});
