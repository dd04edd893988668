import assert from "node:assert/strict";
import { openEtcd } from "../../../../../maintenance/adapters/etcd/etcdctl";
import type { Remote } from "../../../../../maintenance/adapters/ssh/remote";
import { fakeClock } from "../../../../fakes/fakeClock";
import { LeaveCluster } from "../../../../fakes/leaveCluster";
import { bashHost } from "../../../steps/bashHost";

const cp1 = new LeaveCluster().host("cp1");
const BOOTED = 50_000;

describe("a leadership transfer", function () {
    this.timeout(60_000);
    const host = bashHost();

    /**
     * Runs the real commands on a host whose clock advances only during SSH and `sleep`.
     * @param delay the milliseconds until the host receives a command, by the command's index
     * @returns the start times of pauses and transfers
     */
    async function transfer(delay: (index: number) => number, etcdctl = "") {
        const clock = fakeClock();
        const uptime = host().at("/uptime");
        const now = `$(awk '{ printf "%.0f", $1 * 1000 }' ${uptime})`;
        const record = (name: string, time: string) => `echo ${time} >>${host().at(name)}`;
        host().write("/pauses", "");
        host().write("/transfers", "");
        host().fake("pgrep", "echo 12");
        host().fake("ps", "echo /kubepods/pod0123456789abcdef0123");
        host().fake("sleep", `echo "$(awk -v s="$1" '{ printf "%.2f", $1 + s }' ${uptime}) 0" >${uptime}`);
        host().fake("timeout", 'shift; "$@"');
        host().fake(
            "systemd-run",
            `[[ $* =~ --on-active=([0-9]+)ms ]]; ${record("/pauses", `$((${now} + \${BASH_REMATCH[1]:-0}))`)}`,
        );
        host().fake("etcdctl", `${record("/transfers", now)}; ${etcdctl}`);
        let index = 0;
        const remote: Remote = {
            async exec(_, command) {
                await clock.pause(delay(index++));
                if (command === "kill -CONT 12") return { code: 0, stdout: "", stderr: "" };
                const before = BOOTED + clock.monotonic();
                host().write("/uptime", `${(before / 1000).toFixed(2)} 0\n`);
                const { code, ...output } = host().run(command.replaceAll("/proc/uptime", uptime));
                await clock.pause(Math.round(parseFloat(host().read("/uptime")) * 1000) - before);
                return { code: code ?? 1, ...output };
            },
            close: () => undefined,
        };
        await openEtcd(remote, clock).moveLeader(cp1, { clientUrls: ["https://cp2:2379"], to: "b2", writers: [cp1] });
        const times = (name: string) => host().read(name).split("\n").filter(Boolean).map(Number);
        return { pauses: times("/pauses"), transfers: times("/transfers") };
    }

    function assertDuringLastPause({ pauses, transfers }: { pauses: number[]; transfers: number[] }): void {
        const into = transfers.map((time) => time - pauses.at(-1)!);
        assert.ok(into.length === 1 && into[0]! >= 0 && into[0]! < 1000, `${into.join()} ms into the pause`);
    }

    it("runs while the API servers are paused by a unit that also resumes them", async () => {
        const started = await transfer(() => 50);
        assertDuringLastPause(started);
        const [pause, move, ...others] = host()
            .calls()
            .filter((call) => /^(systemd-run|etcdctl) /.test(call));
        assert.equal(
            pause,
            "systemd-run --quiet --collect --property=ExecStartPre=/bin/kill -STOP 12 --property=ExecStopPost=/bin/kill -CONT 12 sleep 1",
        );
        assert.match(move!, /--endpoints=https:\/\/cp2:2379 .* move-leader b2$/);
        assert.deepEqual(others, []);
    });

    const slow = {
        "its command is late once": (index: number) => (index === 2 ? 1500 : 50),
        "SSH takes 2 s": () => 2000,
    };
    for (const [what, delay] of Object.entries(slow)) {
        it(`waits for another pause when ${what}`, async () => {
            const started = await transfer(delay);
            assertDuringLastPause(started);
            const [first = 0, second = 0, ...others] = started.pauses;
            assert.ok(second > first + 1000 && others.length === 0, started.pauses.join());
        });
    }

    it("fails when etcdctl outlasts every pause", async () => {
        await assert.rejects(
            transfer(() => 50, "exit 124"),
            /cp1: etcdctl move-leader outlasted 5 pauses/,
        );
    });
});
