import childProcess from "node:child_process";
import { EventEmitter } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { PassThrough } from "node:stream";
import { mock } from "node:test";
import { BUDGET_QUERY, exceededSoFar } from "../../../../../maintenance/probe/interimBudget";
import { parseEvents } from "../../../../../maintenance/probe/maintenanceEvents";
import { probeReport } from "../../../../../maintenance/probe/probeReport";
import { COUNTS_REPORT, requestCounter } from "../../../../../maintenance/probe/requestCounts";
import { Duration } from "../../../../../model/duration";
import { INGRESS, measurement, sample, tallyOf } from "../../probe/probeSamples";

const TARGETS = {
    ingress: { ...INGRESS, behind: { service: "default/shop" } },
    "api-read": { ...INGRESS, name: "api-read/new", kind: "api-read" },
};

/** Replaces the prober's process until `close`. The test supplies the requests, and the real code evaluates them. */
export class SimProber {
    /** Called when a measurement starts. */
    atStart = () => undefined;
    private current;
    private readonly spawn;

    constructor(private readonly world) {
        const { spawn } = childProcess;
        this.spawn = mock.method(childProcess, "spawn", (program, words, options) =>
            words?.includes?.("--until-input-ends") ? this.start(words) : spawn(program, words, options),
        );
    }

    /** Adds requests to the measurement in progress, if that has such a target. */
    send(count: number, change = {}, kind = "ingress"): void {
        const { name } = TARGETS[kind];
        if (!this.current?.targets.includes(TARGETS[kind])) return;
        const one = sample({ planned: this.world.now, target: name, kind, ...change });
        for (let sent = 0; sent < count; sent++) {
            this.current.samples.push(one);
            this.current.tally.add(one);
        }
    }

    /** Exits as after an uncaught error. */
    crash(): void {
        this.current.exit(1);
    }

    close(): void {
        this.spawn.mock.restore();
    }

    private start(words: string[]) {
        const value = (flag) => (words.includes(flag) ? words[words.indexOf(flag) + 1] : undefined);
        const [stdin, stdout, stderr] = [new PassThrough(), new PassThrough(), new PassThrough()];
        const stdio = [stdin, stdout, stderr, new PassThrough()];
        const targets = [TARGETS["api-read"], ...(value("--ingress-url") ? [TARGETS.ingress] : [])];
        const [samples, start] = [[], this.world.now];
        const tally = tallyOf([], targets, start);
        const outage = value("--budget-outage") && Duration.parse(value("--budget-outage"));
        const budget = { failed: +value("--budget-failed"), outage, minRate: 0.98, maxStall: Duration.seconds(1) };
        const events = () => parseEvents(readFileSync(value("--events"), { encoding: "utf8", flag: "a+" }));
        const count = requestCounter({ targets, tally }, budget.failed, events);
        let isAlive = true;
        const kill = (signal) => {
            if (!isAlive || signal !== BUDGET_QUERY.signal) return isAlive;
            const exceeded = exceededSoFar({ targets, tally, ...events(), end: this.world.now }, budget);
            stderr.write(`${COUNTS_REPORT.prefix} ${JSON.stringify(count())}\n`);
            process.nextTick(() => stderr.write(`${BUDGET_QUERY.prefix} ${exceeded.join("; ")}\n`));
            return true;
        };
        const child = Object.assign(new EventEmitter(), { stdin, stdout, stderr, stdio, kill });
        const exit = (code) => void ((isAlive = false), stdout.end(), child.emit("close", code));
        mkdirSync(value("--out"));
        let input = "";
        stdin.on("data", (chunk) => (input += chunk));
        stdin.on("end", () => {
            if (!isAlive) return;
            const measured = measurement(samples, { targets, events: events(), start, end: this.world.now + 1 });
            const report = probeReport({ ...measured, services: JSON.parse(input).services }, budget);
            writeFileSync(`${value("--out")}/report.json`, JSON.stringify(report));
            stdout.write(JSON.stringify(report));
            exit(["within budget", "over budget", "inconclusive"].indexOf(report.verdict));
        });
        this.current = { targets, samples, tally, exit };
        Object.keys(TARGETS).forEach((kind) => this.send(20, {}, kind));
        this.atStart();
        stderr.write("quorate: probing the simulation\n");
        return child;
    }
}
