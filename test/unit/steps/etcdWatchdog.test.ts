import assert from "node:assert/strict";
import { renderEtcdWatchdog } from "../../../steps/etcd/watchdogScript";
import { configWith } from "../model/sampleConfig";
import { bashHost } from "./bashHost";

const [program] = renderEtcdWatchdog(configWith()).files!;
/** What curl reports for a member that is ready, slow, timed out, defragmenting, refusing, or returns an error. */
const RESULTS = {
    ".": "0 200 0.009000",
    s: "0 200 0.800000",
    T: "28 000 1.001000",
    D: "28 000 1.001000",
    r: "7 000 0.000400",
    e: "0 503 0.020000",
};

describe("the etcd watchdog", () => {
    const host = bashHost();

    /** Each word is a probe, with a letter for each member. Returns the members that each probe ejects, `none`, or `-` for no change. */
    function ejections(probes: string, timer = "keepalive,9sec,0"): string {
        const rounds = probes.split(" ").map((round) => [...round]);
        const urls = rounds[0].map((_, index) => `https://10.0.0.${index + 1}:2379`);
        host().write("/etc/kubernetes/manifests/kube-apiserver.yaml", `    - --etcd-servers=${urls}\n    - --v=1\n`);
        for (const [round, states] of rounds.entries()) {
            const lines = states.map((state, index) => `${urls[index]}/readyz ${RESULTS[state]}\n`);
            host().write(`/run/${round}/readyz`, lines.join(""));
            host().write(`/run/${round}/metrics`, `etcd_disk_defrag_inflight ${Number(states.includes("D"))}\n`);
        }
        host().fake("curl", `url=\${*: -1}; cat ${host().at("/run")}/$round/\${url##*/}`);
        host().fake("nft", `cat >${host().at("/run")}/$round/rules`);
        host().fake("ss", `echo '0 0 10.0.0.9:40001 10.0.0.2:2379 users:(("etcdctl",pid=7,fd=3)) timer:(${timer})'`);
        const clock = `export round=0; sleep() { :; }; wait() { ((++round < ${rounds.length})); }; set -- 1`;
        assert.equal(host().run(`${clock}\n${program.content}`).stderr, "");
        const ejected = (rules) =>
            [...rules.matchAll(/0\.(\d) tcp dport 2379 .*meta time < \d+ reject/g)].map(([, member]) => member);
        return rounds
            .map((_, round) => `/run/${round}/rules`)
            .map((file) => (host().exists(file) ? ejected(host().read(file)).join() || "none" : "-"))
            .join(" ");
    }

    for (const [behavior, probes, expected] of [
        ["ejects a member at its second timeout, until it is ready", ".T. .T. .e. .r. ... ...", "- 2 2 2 none -"],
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

    it("blocks new connections before it closes those to the member, and spares a snapshot in progress", () => {
        ejections(".T. .T.");
        assert.match(
            host().calls().slice(-2).join("\n"),
            /^nft .*\nss --kill .* dst 10\.0\.0\.2:2379 and sport != :40001$/,
        );
        assert.match(host().read("/run/1/rules"), /sport 40001 accept[^]*reject/);
    });

    for (const [behavior, probes, timer, closed] of [
        ["closes connections once, after a network outage", "TTT TTT ... ...", "on,12sec,6", 3],
        ["closes connections whose packets this host dropped", "TTT TTT ...", "persist,2.1sec,4", 3],
        ["keeps connections while the network is down", "TTT TTT TTT", "on,12sec,6", 0],
        ["keeps connections to members that were only slow", "TTT TTT ...", "on,200ms,1", 0],
    ]) {
        it(behavior, () => {
            ejections(probes, timer);
            const calls = host().calls();
            assert.equal(calls.filter((call) => call.startsWith("ss --kill")).length, closed);
        });
    }

    it("waits as long as a raised election timeout", () => {
        const [, unit] = renderEtcdWatchdog(configWith((input) => (input.etcd = { electionTimeout: "2500ms" }))).files!;
        assert.match(unit.content, /etcd-watchdog 3$/m);
    });
});
