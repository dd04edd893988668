import assert from "node:assert/strict";
import path from "node:path";
import { type ClusterConfigInput, hostsWithRole } from "../../../../model/clusterConfig";
import { renderMember } from "../../../../steps/controlPlane/controlPlaneScripts";
import { type HostScript, loadScript } from "../../../../steps/hostScript";
import { configWith, hostInput } from "../../model/sampleConfig";
import { type BashHost, bashHost } from "../bashHost";
import { type FakeCluster, type FakeMember, fakeCluster, membersOf, nodesOf, tokensOf } from "../fakeCluster";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";

const DIRECTORY = path.join(__dirname, "../../../../steps/controlPlane");
const MEMBERSHIP = ["secrets.sh", "membership.sh"].map((name) => `${loadScript(DIRECTORY, name)}\n`).join("");

const cp = (index: number, more: Partial<FakeMember> = {}): FakeMember => ({
    name: `cp${index}`,
    address: `10.89.0.2${index}`,
    ...more,
});

/** The sample with exactly these control planes. */
const configured =
    (...indices: readonly number[]) =>
    (input: ClusterConfigInput) => {
        const others = input.hosts.filter(({ role }) => role !== "control-plane");
        input.hosts = [...others, ...indices.map((index) => hostInput("control-plane", `cp${index}`, 20 + index))];
    };

/** Settings without long waits. */
const withShortWaits = { patience: 1, settling: 3 };

/** The member step of a control plane. */
function memberStep(name: string, ...indices: readonly number[]) {
    const config = configWith(configured(...indices));
    const own = hostsWithRole(config, "control-plane").find((host) => host.name === name);
    assert.ok(own);
    const script = renderMember(config, own);
    return { ...script, settings: { ...script.settings, ...withShortWaits } };
}

function prepare(host: BashHost, cluster: FakeCluster): void {
    fakeCluster(host, cluster);
    host.write("/etc/kubernetes/quorate/founding", "none");
    host.write("/etc/kubernetes/quorate/cluster.yaml", "");
    host.write("/var/lib/etcd/lost+found", "");
    // What is applied does not matter here.
    host.fake("pgrep", "echo 1");
    host.fake("ps", "echo 0");
}

const runJoinStep = (host: BashHost, name: string, ...indices: readonly number[]) =>
    host.step({ ...memberStep(name, ...indices), bringsLibrary: true });

describe("the member step of a joining control plane @slow", () => {
    const host = bashHost();

    it("queries only members that etcd lists: from 3 to 5 in one up", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3)] });
        const { code, stderr } = runJoinStep(host(), "cp4", 1, 2, 3, 4, 5);
        assert.equal(code, 0, stderr);
        assert.deepEqual(membersOf(host()), { cp1: "voter", cp2: "voter", cp3: "voter", cp4: "voter" });
    });

    it("joins a cluster of one member, and a cluster of two that is growing to three", () => {
        prepare(host(), { members: [cp(1)] });
        assert.equal(runJoinStep(host(), "cp2", 1, 2, 3).code, 0);
        host().run("rm -r /etc/kubernetes/quorate/member /etc/kubernetes/kubelet.conf /var/lib/etcd/member");
        assert.equal(runJoinStep(host(), "cp3", 1, 2, 3).code, 0);
        assert.deepEqual(membersOf(host()), { cp1: "voter", cp2: "voter", cp3: "voter" });
    });

    it("joins while members that are about to leave are still there: two replacements in one up", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3), cp(4)] });
        const { code, stderr } = runJoinStep(host(), "cp5", 3, 4, 5);
        assert.equal(code, 0, stderr);
        assert.deepEqual(Object.keys(membersOf(host())), ["cp1", "cp2", "cp3", "cp4", "cp5"]);
    });

    it("first removes a dead member that is no longer configured, and reports that", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3, { dead: true })] });
        const { code, stdout, stderr } = runJoinStep(host(), "cp4", 1, 2, 4);
        assert.equal(code, 0, stderr);
        assert.deepEqual(membersOf(host()), { cp1: "voter", cp2: "voter", cp4: "voter" });
        assert.match(stdout, /"etcd member cp3 \(10\.89\.0\.23\), gone and not in hosts any more, removed"/);
    });

    it("removes two dead ones of five", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3), cp(4, { dead: true }), cp(5, { dead: true })] });
        const { code, stderr } = runJoinStep(host(), "cp6", 1, 2, 3, 6, 7);
        assert.equal(code, 0, stderr);
        assert.deepEqual(Object.keys(membersOf(host())), ["cp1", "cp2", "cp3", "cp6"]);
    });

    it("refuses while a dead member is still configured, and names both fixes", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3, { dead: true })] });
        const { code, stderr } = runJoinStep(host(), "cp4", 1, 2, 3, 4, 5);
        assert.equal(code, 1);
        assert.match(stderr, /cp3 \(10\.89\.0\.23\) is unreachable: bring it back, or remove it from hosts/);
        assert.deepEqual(Object.keys(membersOf(host())), ["cp1", "cp2", "cp3"]);
    });

    it("removes what its own interrupted join left", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3), cp(4, { learner: true, unstarted: true })] });
        const { code, stderr } = runJoinStep(host(), "cp4", 1, 2, 3, 4, 5);
        assert.equal(code, 0, stderr);
        assert.equal(membersOf(host())["cp4"], "voter");
    });

    it("names what another host's interrupted join left", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3), cp(5, { learner: true, unstarted: true })] });
        const { code, stderr } = runJoinStep(host(), "cp4", 1, 2, 3, 4, 5);
        assert.equal(code, 1);
        assert.match(stderr, /cp5 \(10\.89\.0\.25\) was added and has never started.*put cp5 before cp4 in hosts/);
    });

    it("removes what an interrupted join left of a host that is no longer configured", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3), cp(5, { learner: true, unstarted: true })] });
        const { code, stderr } = runJoinStep(host(), "cp4", 1, 2, 3, 4, 6);
        assert.equal(code, 0, stderr);
        assert.deepEqual(Object.keys(membersOf(host())), ["cp1", "cp2", "cp3", "cp4"]);
    });

    it("removes no member from a cluster that has lost its quorum", () => {
        prepare(host(), { members: [cp(1), cp(2, { dead: true }), cp(3, { dead: true })] });
        const { code, stderr } = runJoinStep(host(), "cp4", 1, 4, 5);
        assert.equal(code, 1);
        assert.match(stderr, /no etcd member returned/);
        assert.deepEqual(Object.keys(membersOf(host())), ["cp1", "cp2", "cp3"]);
    });
});

describe("the removal of a member", () => {
    const host = bashHost();
    /** Removes cp1 from cp9, whose last poll saw these states of cp1, cp2 and so on. All of them are alive. */
    function removal(...states: readonly string[]) {
        const members = states.map((_, index) => cp(index + 1));
        prepare(host(), { members });
        const seen = members.map(({ name, address }, index) => {
            const vote = states[index] === "learner" ? "none" : "voter";
            return `1d${20 + index + 1}|configured|${states[index]}|${vote}|${name} (${address})|https://${address}:2379`;
        });
        const seedMembers = `open_private\nkeep members <<'SEEN'\n${seen.join("\n")}\nSEEN\n`;
        const own = cp(9);
        const all = [...members, own];
        const settings = {
            ...own,
            control_planes: all.map(({ name }) => name),
            addresses: all.map(({ address }) => address),
        };
        const body = `${MEMBERSHIP}${seedMembers}remove_member 1d21 ", gone,"`;
        return host().step({ settings, body });
    }

    it("is refused when the healthy voters that stay are no quorum, though etcd itself would do it", () => {
        for (const states of [
            ["healthy", "healthy"],
            ["healthy", "healthy", "silent"],
            ["silent", "healthy", "silent"],
        ]) {
            const { code, stderr } = removal(...states);
            assert.equal(code, 1, String(states));
            assert.match(
                stderr,
                /etcd member cp1 \(10\.89\.0\.21\), gone, cannot be removed: 1 of \d voting members would remain/,
            );
            assert.equal(Object.keys(membersOf(host())).length, states.length);
        }
    });

    it("proceeds when they are a quorum", () => {
        for (const states of [
            ["silent", "healthy", "healthy"],
            ["silent", "healthy", "healthy", "healthy", "silent"],
            ["learner", "healthy"],
        ]) {
            const { code, stderr } = removal(...states);
            assert.equal(code, 0, stderr);
            assert.ok(!("cp1" in membersOf(host())), String(states));
        }
    });
});

describe("the temporary admin kubeconfig of a member step", () => {
    const host = bashHost();

    it("is not kept if kubeadm is interrupted while writing it", () => {
        prepare(host(), { members: [cp(1)] });
        const once = host().at("/cluster/broke-off");
        host().run(`cp ${host().at("/fakes/kubeadm")} ${host().at("/cluster/kubeadm")}`);
        host().fake(
            "kubeadm",
            `case "$*" in "kubeconfig user "*) [ -e "${once}" ] || { : >"${once}"; echo "client-key-da"; exit 1; } ;; esac
            exec "${host().at("/cluster/kubeadm")}" "$@"`,
        );
        const kubectl = host().at("/cluster/kubectl");
        host().run(`cp ${host().at("/fakes/kubectl")} ${kubectl}`);
        host().fake(
            "kubectl",
            `grep -q "client-key-data: short" "\${!#}" || { echo "\${!#} is cut short: $(<"\${!#}")" >&2; exit 1; }
            exec "${kubectl}" "$@"`,
        );
        const quickStep = memberStep("cp2", 1, 2, 3);
        const body = quickStep.body.replace('wait_for 60 "the API to report on', 'wait_for 3 "the API to report on');
        const { code, stderr } = host().step({ ...quickStep, body, bringsLibrary: true });
        assert.equal(code, 0, stderr);
        assert.ok(host().exists("/cluster/broke-off"));
    });
});

describe("the member step of a control plane that was reinstalled under its old name @slow", () => {
    const host = bashHost();
    const reinstalled: FakeCluster = {
        members: [cp(1), cp(2, { dead: true }), cp(3)],
        nodes: [cp(1), cp(2), cp(3)].map(({ name, address }) => ({ name, address })),
    };

    it("removes its old member and its old node, and joins", () => {
        prepare(host(), reinstalled);
        const { code, stdout, stderr } = runJoinStep(host(), "cp2", 1, 2, 3);
        assert.equal(code, 0, stderr);
        assert.deepEqual(membersOf(host()), { cp1: "voter", cp3: "voter", cp2: "voter" });
        assert.match(stdout, /etcd member cp2 \(10\.89\.0\.22\) of this host's earlier installation removed/);
        assert.match(stdout, /node cp2 of this host's earlier installation deleted/);
        assert.deepEqual(nodesOf(host()).sort(), ["cp1", "cp2", "cp3"]);
    });

    it("does not delete the node of another machine with that name", () => {
        prepare(host(), { ...reinstalled, nodes: [{ name: "cp2", address: "10.89.0.99" }] });
        const { code, stderr } = runJoinStep(host(), "cp2", 1, 2, 3);
        assert.equal(code, 1);
        assert.match(stderr, /node cp2 is at 10\.89\.0\.99, this host at 10\.89\.0\.22/);
        assert.deepEqual(nodesOf(host()), ["cp2"]);
    });

    it("does not remove its old member from a cluster that has lost its quorum", () => {
        prepare(host(), { members: [cp(1), cp(2, { dead: true }), cp(3), cp(4, { dead: true })] });
        const { code, stderr } = runJoinStep(host(), "cp2", 1, 2, 3);
        assert.equal(code, 1);
        assert.match(stderr, /no etcd member returned/);
    });
});

describe("the member step of an existing member", () => {
    const host = bashHost();

    it("removes dead members that are no longer configured, before their hosts' removal: from 5 to 3", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3), cp(4, { dead: true }), cp(5, { dead: true })] });
        host().write("/etc/kubernetes/quorate/member", "");
        host().write("/etc/kubernetes/quorate/formed", "");
        const { code, stderr } = runJoinStep(host(), "cp1", 1, 2, 3);
        assert.equal(code, 0, stderr);
        assert.deepEqual(membersOf(host()), { cp1: "voter", cp2: "voter", cp3: "voter" });
    });

    it("leaves members alone that are reachable or configured", () => {
        prepare(host(), { members: [cp(1), cp(2, { dead: true }), cp(3), cp(4), cp(5)] });
        host().write("/etc/kubernetes/quorate/member", "");
        host().write("/etc/kubernetes/quorate/formed", "");
        assert.equal(runJoinStep(host(), "cp1", 1, 2, 3).code, 0);
        assert.equal(Object.keys(membersOf(host())).length, 5);
    });
});

describe("the credentials of a join", () => {
    const host = bashHost();

    it("are a token that is created for it and deleted afterwards", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3)] });
        assert.equal(runJoinStep(host(), "cp4", 1, 2, 3, 4, 5).code, 0);
        assert.ok(
            host()
                .calls()
                .some((call) => call.startsWith("kubeadm token create ")),
        );
        assert.deepEqual(tokensOf(host()), []);
        assert.equal(host().run("grep -rl 0123456789abcdef /etc/ /var/ /run/ || true").stdout, "");
        assert.equal(host().run("grep -rl client-key-data /etc/ /var/ /run/ || true").stdout, "");
    });

    it("are gone when kubeadm fails, too", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3)] });
        host().run(`sed -i 's/^    "join "\\*.*/    "join "*) exit 1 ;;/' ${host().at("/fakes/kubeadm")}`);
        assert.notEqual(runJoinStep(host(), "cp4", 1, 2, 3, 4, 5).code, 0);
        assert.deepEqual(tokensOf(host()), []);
        assert.equal(host().run("grep -rl 0123456789abcdef /etc/ /var/ /run/ || true").stdout, "");
    });

    it("are seen by no other process", () => {
        prepare(host(), { members: [cp(1), cp(2), cp(3)] });
        assert.equal(runJoinStep(host(), "cp4", 1, 2, 3, 4, 5).code, 0);
        for (const call of host().calls()) assert.doesNotMatch(call, /\.0123456789abcdef/);
    });
});

describe("a member step that is killed", function () {
    this.timeout(KILL_TIMEOUT_MS);
    const host = bashHost();
    // The kill test counts every executed line, which is slow.
    const withKillTestTimings = (script: HostScript) => ({
        ...script,
        settings: { ...script.settings, patience: 0, settling: 60 },
    });
    const ignore = /^\/cluster\/tokens$/;

    it("reaches the same end state, whatever a reinstalled control plane finds left over @simulation", () => {
        const members = [cp(1), cp(2, { dead: true }), cp(3), cp(4), cp(5, { dead: true })];
        const nodes = members.map(({ name, address }) => ({ name, address }));
        prepare(host(), { members, nodes });
        assertSameStateAfterKills(host(), withKillTestTimings(memberStep("cp2", 1, 2, 3)), { ignore });
    });
});
