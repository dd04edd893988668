import assert from "node:assert/strict";
import { renderEtcdWatchdog } from "../../../steps/etcd/watchdogScript";
import { configWith } from "../model/sampleConfig";
import { bashHost } from "./bashHost";

const [program, unit] = renderEtcdWatchdog(configWith()).files!;
const MANIFEST = "/etc/kubernetes/manifests/kube-apiserver.yaml";
const EJECTED = "/run/quorate-etcd-watchdog/ejected";
/** The result of a probe of a member that is ready, slow, timed out, defragmenting, refusing, or returns an error. */
const RESULTS = { ".": "prompt", s: "slow", T: "timeout", D: "timeout", r: "error", e: "error" };

const times = (count: number, word: string) => Array(count).fill(word).join(" ");

describe("the etcd watchdog", () => {
    const host = bashHost();

    /**
     * Each word is a probe, with a letter for each member. Returns the members that each probe ejects, `none`, or `-` for no change.
     * etcdWatchdogProbe.test.ts tests the function that is replaced here.
     */
    function ejections(probes: string, { timer = "keepalive,9sec,0", nft = "", eachRound = ":" } = {}): string {
        const rounds = probes.split(" ").map((round) => [...round]);
        const urls = rounds[0].map((_, index) => `https://10.0.0.${index + 1}:2379`);
        host().write(MANIFEST, `    - --etcd-servers=${urls}\n    - --v=1\n`);
        host().write(EJECTED, "");
        const fakes = `
            rounds=(${rounds.map((states) => `"${states.map((state) => RESULTS[state]).join(" ")}"`).join(" ")})
            defragmenting=(${rounds.map((states) => Number(states.includes("D"))).join(" ")})
            round=0
            probe() { local result; for result in \${rounds[round]}; do results[$1]=$result; shift; done; }
            curl() { echo "etcd_disk_defrag_inflight \${defragmenting[round]}"; }
            timeout() { echo "\${*:2}" >>${host().at("/calls")}; "\${@:2}"; }
            nft() { cat >/run/rules-$round; ${nft || ":"}; }
            ss() { echo '0 0 10.0.0.9:40001 10.0.0.2:2379 users:(("etcdctl",pid=7,fd=3)) timer:(${timer})'; }
            sleep() { :; }
            wait() { ${eachRound}; ((++round < ${rounds.length})); }`;
        const text = program.content.replace(/^ejected=/m, (loop) => `${fakes}\n${loop}`);
        assert.equal(host().run(`set -- 1\n${text}`).stderr, "");
        const ejectedMembers = (rules) =>
            [...rules.matchAll(/0\.(\d) tcp dport 2379 .* reject/g)].map(([, member]) => member);
        return rounds
            .map((_, round) => `/run/rules-${round}`)
            .map((file) => (host().exists(file) ? ejectedMembers(host().read(file)).join() || "none" : "-"))
            .join(" ");
    }

    for (const [behavior, probes, expected] of [
        ["ejects a member at its second timeout, until it is ready", ".T. .T. .e. .r. ... ...", "- 2 2 2 none -"],
        ["ejects a member that refused between two timeouts", "T.. r.. T..", "- - 1"],
        ["ejects no member while half of them respond", "TT.. TT..", "- -"],
        ["ejects no member while most return errors", "Tee Tee", "- -"],
        ["ignores single timeouts", "T.. ... T.. s.. T..", "- - - - -"],
        ["ejects a hung leader right after the election", "TTT Tee T..", "- - 1"],
        ["lets a member shut down gracefully", "e.. r.. r.. r..", "- - - -"],
        ["ejects no member while all are slow", "Tss Ts. Tss", "- - -"],
        ["lets an ejection expire when the majority is lost", "T.. T.. TT. TT.", "- 1 - -"],
        ["ejects two of five members", "T...T T...T", "- 1,5"],
        ["ejects none of the two members that a recovery has left", "T. T. T.", "- - -"],
        ["waits longer for a defragmentation", "..D ..D ..D ..T ..D ..D ..D ..D", "- - - - - - 3 3"],
        ["forgets a defragmentation once the member is ready", "..D ..D ... ..T ..T", "- - - - 3"],
    ]) {
        it(behavior, () => assert.equal(ejections(probes), expected));
    }

    describe("with a member that flaps", () => {
        const twice = { probes: "T.. T.. ... T.. T..", ejected: "- 1 none - 1" };
        for (const [behavior, probes, expected] of [
            ["keeps it ejected", "... T.. T.. ... T..", "1 1 1 1 1"],
            ["unblocks it after 30 successful probes", times(31, "..."), `${times(29, "1")} none -`],
            ["counts again after a timeout", `${times(29, "...")} T.. ...`, times(31, "1")],
            ["counts again after an error", `${times(29, "...")} e.. ...`, times(31, "1")],
            ["unblocks it when another member shuts down", "... .r.", "1 none"],
            ["unblocks it before another member is ejected", "... .T. .T.", "1 none 2"],
        ]) {
            it(behavior, () => assert.equal(ejections(`${twice.probes} ${probes}`), `${twice.ejected} ${expected}`));
        }

        it("keeps no two of three members ejected", () => {
            const both = ".T. .T. ... T.. T.. ... .T. .T. ... T.. T.. ...";
            assert.equal(ejections(both), "- 2 none - 1 none - 2 2 none 1 1");
        });

        it("forgets an ejection after 300 probes", () => {
            const later = ejections("T.. T.. ... T.. T.. ...", { eachRound: "((round != 2 || (probes += 300)))" });
            assert.equal(later, "- 1 none - 1 none");
        });
    });

    it("touches no rule and no connection when it starts among healthy members", () => {
        ejections("... ... ...");
        assert.deepEqual(host().calls(), []);
    });

    it("ejects nothing while the API server has no manifest", () => {
        assert.equal(ejections("T.. T.. T..", { eachRound: `rm -f ${MANIFEST}` }), "- - -");
    });

    it("replaces its rules with ones that exempt its probes, drop a SYN, and expire within 5 s", () => {
        const seconds = () => Math.floor(Date.now() / 1000);
        const before = seconds();
        ejections(".T. .T.");
        const [, expiry] = /^(\d+) 10\.0\.0\.2:2379\n$/.exec(host().read(EJECTED))!;
        assert.ok(before + 5 <= Number(expiry) && Number(expiry) <= seconds() + 5, expiry);
        const match = `ip daddr 10.0.0.2 tcp dport 2379 meta skgid != ${process.getegid!()} meta time < ${expiry}`;
        const [table, , ...rules] = host().read("/run/rules-1").trimEnd().split("\n");
        assert.match(table, /; flush table inet quorate-etcd-watchdog$/);
        assert.deepEqual(
            rules.map((rule) => rule.replace(/^add rule .* outgoing /, "")),
            [`${match} tcp flags syn drop`, `${match} reject with tcp reset`],
        );
        assert.match(unit.content, /^Group=daemon\nRuntimeDirectory=quorate-etcd-watchdog$/m);
    });

    it("closes no connection and reports no ejection if nft fails", () => {
        ejections(".T. .T.", { nft: "false" });
        assert.deepEqual([host().calls().at(-1), host().read(EJECTED)], ["nft -f -", ""]);
    });

    it("reports that no member is ejected any more", () => {
        ejections(".T. .T. ...");
        assert.match(host().read(EJECTED), /^\d+ \n$/);
    });

    it("blocks new connections before it closes those to the member, and spares a snapshot in progress", () => {
        ejections(".T. .T.");
        assert.match(
            host().calls().slice(-2).join("\n"),
            /^nft .*\nss --kill .* dst 10\.0\.0\.2:2379 and sport != :40001$/,
        );
        assert.match(host().read("/run/rules-1"), /sport 40001 accept[^]*reject/);
    });

    for (const [behavior, probes, timer, closed] of [
        ["closes connections once, after a network outage", "TTT TTT ... ...", "on,12sec,6", 3],
        ["closes connections whose packets this host dropped", "TTT TTT ...", "persist,2.1sec,4", 3],
        ["keeps connections while the network is down", "TTT TTT TTT", "on,12sec,6", 0],
        ["keeps connections to members that were only slow", "TTT TTT ...", "on,200ms,1", 0],
    ]) {
        it(behavior, () => {
            ejections(probes, { timer });
            const calls = host().calls();
            assert.equal(calls.filter((call) => call.startsWith("ss --kill")).length, closed);
        });
    }

    it("waits as long as a raised election timeout", () => {
        const [, raised] = renderEtcdWatchdog(
            configWith((input) => (input.etcd = { electionTimeout: "2500ms" })),
        ).files!;
        assert.match(raised.content, /etcd-watchdog 3$/m);
    });
});
