import assert from "node:assert/strict";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { PREFERENCE_FILE } from "../../../model/preferenceFile";
import { startApplications } from "../awkward/applications";
import { bootIds, HOSTS, lockHolder, nothingLeft, traces } from "../cluster/traces";
import { suiteCluster } from "../clusterLab";
import { disturbed, phases, type Disturbance } from "../disturbedRun";
import { PATIENT_RUN, ROUTE } from "../probing";

/** Twice as long as the lock lives without renewal. */
const STOPPED_MS = 120_000;
const INTERRUPTED = 130;

/** Only these phases: QUORATE_PHASES=evict-rest,hand-over-address npm run test:long -- driver */
const CHOSEN = process.env["QUORATE_PHASES"]?.split(",");

/** A run whose driver loses its output, its terminal or its time: nothing is left behind, or `quorate resume` finishes it. */
describe("the driver of a reboot", function () {
    this.timeout(3 * 60 * 60_000);
    const lab = suiteCluster();

    before(() => startApplications(lab));

    it("finishes when nobody reads its output after three lines, as before `| head -3`", async () => {
        const before = await bootIds(lab, ["w1"]);
        const driver = lab.startQuorate("reboot", "--host", "w1", ...PATIENT_RUN);
        const ended = once(driver, "exit");
        const outputs = [driver.stdout!, driver.stderr!];
        let lines = 0;
        for (const output of outputs) {
            createInterface(output).on("line", () => {
                if (++lines === 3) outputs.forEach((one) => one.destroy());
            });
        }
        assert.deepEqual(await ended, [0, null]);
        assert.ok(lines >= 3, `${lines} lines`);
        assert.notEqual((await bootIds(lab, ["w1"])).get("w1"), before.get("w1"));
        await nothingOfUs();
    });

    it("puts its host back or finishes it at a SIGHUP in the middle of each phase, and is resumed", () =>
        throughAllPhases({
            once: true,
            phaseKey: (role, phase) => `${phase} of a ${role}`,
            disturb: (driver) => Promise.resolve(driver.signal("SIGHUP")),
            async afterwards({ code, said }) {
                assert.ok(code === 0 || code === INTERRUPTED, `exit status ${code}: ${said}`);
                assert.equal(await lockHolder(lab), "");
            },
        }));

    it("comes to its end, or is resumed to it, when it is stopped for two minutes in the middle of each phase", () =>
        throughAllPhases({
            once: false,
            phaseKey: (_role, phase) => phase,
            async disturb(driver) {
                driver.signal("SIGSTOP");
                await pause(STOPPED_MS);
                driver.signal("SIGCONT");
            },
            afterwards({ code, said, met }) {
                // One that was let alone has no reason to fail.
                assert.ok(code === 0 || met.length > 0, `exit status ${code}: ${said}`);
                return Promise.resolve();
            },
        }));

    interface Way extends Omit<Disturbance, "pending"> {
        afterwards(driven: Awaited<ReturnType<typeof disturbed>>): Promise<void>;
    }

    /** Reboots all hosts, and again, until each phase was met. */
    async function throughAllPhases(way: Way): Promise<void> {
        const isChosen = (key: string) => CHOSEN?.some((phase) => key.split(" ")[0] === phase) ?? true;
        const pending = new Set(phases(way).filter(isChosen));
        const before = await settings();
        for (let isWhole = false; !isWhole;) {
            const left = pending.size;
            let words = ["reboot", "--surge", "--take-address-back", ...ROUTE];
            for (let code: number | null = null; code !== 0; words = ["resume"]) {
                const driven = await disturbed(lab, words, { ...way, pending });
                ({ code } = driven);
                console.log(`      ${words[0]} ended with ${code}; met: ${driven.met.join(", ") || "nothing"}`);
                await way.afterwards(driven);
                if (code === 0 || code === INTERRUPTED) assert.deepEqual(await settings(), before);
            }
            // What a whole run of all hosts does not meet, no further one will.
            isWhole = pending.size === 0 || pending.size === left;
        }
        assert.deepEqual([...pending], []);
        await nothingOfUs();
    }

    /** What a run changes on nodes and balancers, without the boots. */
    async function settings() {
        const { nodes, servers } = await traces(lab);
        return { nodes, servers, preferences: await preferences() };
    }

    /** What keepalived is told of the virtual address; nothing after a boot. */
    function preferences(): Promise<string[]> {
        const balancers = HOSTS.filter((host) => host.startsWith("lb"));
        return Promise.all(balancers.map((host) => lab.on(host, `grep -v '^0$' ${PREFERENCE_FILE} || true`)));
    }

    async function nothingOfUs(): Promise<void> {
        assert.equal(await lockHolder(lab), "");
        assert.deepEqual(await preferences(), ["", ""]);
        await nothingLeft(lab);
    }
});
