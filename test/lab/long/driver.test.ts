import assert from "node:assert/strict";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { PREFERENCE_FILE } from "../../../model/preferenceFile";
import { startApplications } from "../awkward/applications";
import { bootIds, HOSTS, lockHolder, assertNoLeftovers, captureState } from "../cluster/traces";
import { suiteCluster } from "../clusterLab";
import { disturbed, phases, type Disturbance } from "../disturbedRun";
import { PATIENT_RUN, ROUTE } from "../probing";

/** Twice the time after which an unrenewed lock expires. */
const STOPPED_MS = 120_000;
const INTERRUPTED = 130;

/** Only these phases: QUORATE_PHASES=evict-rest,hand-over-address npm run test:long -- driver */
const CHOSEN = process.env["QUORATE_PHASES"]?.split(",");

/**
 * The quorate process loses its output or its terminal, or is paused. It must leave nothing behind, or `quorate resume`
 * must finish the run.
 */
describe("the quorate process during a reboot", function () {
    this.timeout(3 * 60 * 60_000);
    const lab = suiteCluster();

    before(() => startApplications(lab));

    it("finishes when its output is closed after three lines, as by `| head -3`", async () => {
        const before = await bootIds(lab, ["w1"]);
        const quorate = lab.startQuorate("reboot", "--host", "w1", ...PATIENT_RUN);
        const exited = once(quorate, "exit");
        const outputs = [quorate.stdout!, quorate.stderr!];
        let lines = 0;
        for (const output of outputs) {
            createInterface(output).on("line", () => {
                if (++lines === 3) outputs.forEach((one) => one.destroy());
            });
        }
        assert.deepEqual(await exited, [0, null]);
        assert.ok(lines >= 3, `${lines} lines`);
        assert.notEqual((await bootIds(lab, ["w1"])).get("w1"), before.get("w1"));
        await nothingOfUs();
    });

    it("rolls its host back or finishes it at a SIGHUP in each phase, and is resumed", () =>
        throughAllPhases({
            once: true,
            phaseKey: (role, phase) => `${phase} of a ${role}`,
            disturb: (quorate) => Promise.resolve(quorate.signal("SIGHUP")),
            async afterwards({ code, output }) {
                assert.ok(code === 0 || code === INTERRUPTED, `exit status ${code}: ${output}`);
                assert.equal(await lockHolder(lab), "");
            },
        }));

    it("finishes, or can be resumed, when it is paused for two minutes in each phase", () =>
        throughAllPhases({
            once: false,
            phaseKey: (_role, phase) => phase,
            async disturb(quorate) {
                quorate.signal("SIGSTOP");
                await pause(STOPPED_MS);
                quorate.signal("SIGCONT");
            },
            afterwards({ code, output, met }) {
                // An undisturbed process must succeed.
                assert.ok(code === 0 || met.length > 0, `exit status ${code}: ${output}`);
                return Promise.resolve();
            },
        }));

    interface Way extends Omit<Disturbance, "pending"> {
        afterwards(driven: Awaited<ReturnType<typeof disturbed>>): Promise<void>;
    }

    /** Repeats a reboot of all hosts until each phase has been disturbed. */
    async function throughAllPhases(way: Way): Promise<void> {
        const isChosen = (key: string) => CHOSEN?.some((phase) => key.split(" ")[0] === phase) ?? true;
        const pending = new Set(phases(way).filter(isChosen));
        const before = await settings();
        for (let isWhole = false; !isWhole;) {
            const left = pending.size;
            let args = ["reboot", "--take-address-back", ...ROUTE];
            for (let code: number | null = null; code !== 0; args = ["resume"]) {
                const driven = await disturbed(lab, args, { ...way, pending });
                ({ code } = driven);
                console.log(`      ${args[0]} ended with ${code}; met: ${driven.met.join(", ") || "nothing"}`);
                await way.afterwards(driven);
                if (code === 0 || code === INTERRUPTED) assert.deepEqual(await settings(), before);
            }
            // A phase that a complete run does not reach will not occur in another run.
            isWhole = pending.size === 0 || pending.size === left;
        }
        assert.deepEqual([...pending], []);
        await nothingOfUs();
    }

    /** The state that a run changes on nodes and load balancers, without the boot IDs. */
    async function settings() {
        const { nodes, servers } = await captureState(lab);
        return { nodes, servers, preferences: await preferences() };
    }

    /** keepalived's preference for the VIP; empty after a boot. */
    function preferences(): Promise<string[]> {
        const balancers = HOSTS.filter((host) => host.startsWith("lb"));
        return Promise.all(balancers.map((host) => lab.on(host, `grep -v '^0$' ${PREFERENCE_FILE} || true`)));
    }

    async function nothingOfUs(): Promise<void> {
        assert.equal(await lockHolder(lab), "");
        assert.deepEqual(await preferences(), ["", ""]);
        await assertNoLeftovers(lab);
    }
});
