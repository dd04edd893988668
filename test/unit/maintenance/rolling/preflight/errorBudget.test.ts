import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { assertNothingLeft } from "../../engine/simulation/invariants";
import { Operator } from "./operator";
import { SimProber } from "./simProber";

const APPLICATION = "--probe-ingress http://shop.example.org/";
const REBOOT = `reboot --role worker ${APPLICATION}`;
const FAILED = { ok: false };

describe("a run that measures @slow", () => {
    let operator: Operator;
    let prober: SimProber;

    function open(shape?: string): void {
        operator = new Operator(shape, {}, { probe: true });
        prober = new SimProber(operator.world);
    }
    function close(): void {
        prober.close();
        operator.close();
    }
    beforeEach(() => open());
    afterEach(close);

    /** Calls `happen` before each call of a port's method, until the returned function is called. */
    function before(port: string, method: string, happen: (...args) => unknown): () => void {
        return operator.inject((ports) => {
            const original = ports[port][method].bind(ports[port]);
            ports[port][method] = async (...args) => (happen(...args), original(...args));
        });
    }
    const atReboot = (happen: (host: string) => unknown) => before("hosts", "reboot", happen);
    const rebooted = () => [...operator.world.hosts].filter(([, { boots }]) => boots > 0).map(([name]) => name);
    const advisedCommand = (text: string, way: string) => new RegExp(`${way}, run \`quorate ([^\`]+)\``).exec(text)![1];

    async function exits(expected: number, line: string): Promise<string> {
        const { code, text } = await operator.quorate(line);
        assert.equal(code, expected, text);
        return text;
    }

    for (const hosts of ["--role worker", "--host w1"])
        it(`moves no further pod for the spread after a move has failed requests, with ${hosts}`, async () => {
            const { world } = operator;
            world.spread = new Map([["many", true]]);
            for (const [uid, node] of ["w1", ...Array(8).fill("w2")].entries())
                world.pods.set(`many-${uid}`, { uid: `many-${uid}`, owner: "many", storage: false, node, readyAt: 0 });
            let isSpreading = false;
            // Once the hosts are back, only the restoration of the spread lists the Services of all namespaces.
            before("reads", "list", (resource, where) => {
                isSpreading ||=
                    resource === "v1/services" &&
                    where === undefined &&
                    world.hosts.get("w1").boots > 0 &&
                    [...world.hosts.values()].every(({ cordonedBy }) => cordonedBy === undefined) &&
                    (hosts === "--host w1" || world.hosts.get("w3").boots > 0);
            });
            before("pods", "evict", (_, { dryRun }) => isSpreading && !dryRun && prober.send(1, FAILED));
            const text = await exits(5, `reboot ${hosts} ${APPLICATION}`);
            assert.match(text, /default\/many is not restored: .*failed.*budget is 0\n/);
            assert.match(text, /moved 1 pod; 1 workload not spread as declared/);
        });

    describe("over its error budget", () => {
        let fix: () => void;
        beforeEach(() => (fix = atReboot(() => prober.send(188, FAILED))));

        it("finishes the host in progress, starts no other, and releases the cluster", async () => {
            const text = await exits(4, REBOOT);
            assert.deepEqual(rebooted(), ["w1"]);
            assert.match(text, /188 of 208 requests failed \(GET.*\n.*\n.*: over budget/);
            assert.match(text, /elapsed, 188 of 228 requests failed: over the error budget of 0\n/);
            assert.match(text, /w1: done\n[^]*budget is 0, so no further host starts; .*not rebooted: w2, w3\n/);
            assert.doesNotMatch(text, /w2: /);
            assert.equal(operator.world.lease.holder, "");
            assertNothingLeft(operator.world);
        });

        it("finishes every host of a batch", async () => {
            close();
            open("lb1 lb2 cp1*+ cp2*+ cp3* w1 w2 w3 w4");
            atReboot((host) => host === "w2" && prober.send(1, FAILED));
            const text = await exits(4, `${REBOOT} --max-parallel-workers 2`);
            assert.deepEqual(rebooted(), ["w1", "w2", "w3"], text);
            assertNothingLeft(operator.world);
        });

        it("continues as advised after a fix, and counts from 0", async () => {
            const text = await exits(4, `${REBOOT} --probe-method GET,POST --probe-timeout 2s`);
            fix();
            const resume = advisedCommand(text, "after a fix");
            assert.equal(resume, `resume ${APPLICATION} --probe-method GET,POST --probe-timeout 2s`);
            assert.match(await exits(0, resume), /^Application: 0 of 20 /);
            assert.deepEqual(rebooted(), ["w1", "w2", "w3"]);
        });

        it("stops again after one host if nothing was fixed", async () => {
            await exits(4, advisedCommand(await exits(4, REBOOT), "after a fix"));
            assert.deepEqual(rebooted(), ["w1", "w2"]);
        });

        for (const budget of ["--budget-failed 5", "--budget-failed 200 --budget-outage 1s"])
            it(`finishes as advised when the operator accepts more than ${budget}`, async () => {
                await exits(0, advisedCommand(await exits(4, `${REBOOT} ${budget}`), "failed requests"));
                assert.deepEqual(rebooted(), ["w1", "w2", "w3"]);
            });

        it("can be aborted as advised", async () => {
            await exits(0, advisedCommand(await exits(4, REBOOT), "end the run here"));
            assert.match(await exits(2, "resume --no-probe"), /has ended/);
            assert.deepEqual(rebooted(), ["w1"]);
        });

        it("warns if it is resumed without its application", async () => {
            await exits(4, REBOOT);
            assert.match(await exits(0, "resume"), /warning: .*its application is no longer measured/);
        });

        it("keeps a URL that may hold a secret out of its advice", async () => {
            const url = "http://shop.example.org/?token=s3cret";
            assert.doesNotMatch(await exits(4, `reboot --role worker --probe-ingress ${url}`), /s3cret/);
        });

        it("continues up to the budget, and exits with 5 if only the last host exceeds it", async () => {
            assert.doesNotMatch(await exits(5, `${REBOOT} --budget-failed 376`), /no further host/);
            assert.deepEqual(rebooted(), ["w1", "w2", "w3"]);
        });
    });

    for (const command of ["reboot", "upgrade --no-snapshot --reboot always", "certs renew"]) {
        const line = `${command} --host cp2,cp3`;
        const failAt = (host: string) =>
            before("nodes", "cordon", (name) => name === host && prober.send(1, FAILED, "api-read"));

        it(`stops \`${command}\` for a failed API request, and resumes it`, async () => {
            failAt("cp2");
            const text = await exits(4, line);
            assert.match(text, /cp2: done\n[^]*no further host starts/);
            assert.doesNotMatch(text, /cp3: cordon/);
            assert.match(await exits(0, advisedCommand(text, "after a fix")), /cp3: done/);
        });

        it(`completes \`${command}\` if no host is left`, async () => {
            failAt("cp3");
            await exits(5, line);
        });
    }

    it("starts not even the first of several hosts while requests fail, but drains and returns a single one", async () => {
        prober.atStart = () => prober.send(5, FAILED);
        assert.doesNotMatch(await exits(4, REBOOT), /w1: /);
        assert.match(await exits(5, `drain w1 ${APPLICATION}`), /w1: done/);
        assert.match(await exits(5, `undrain w1 ${APPLICATION}`), /w1: done/);
    });

    it("is not stopped by accepted downtime", async () => {
        close();
        open("lb1 lb2 cp1* w1+ w2+");
        atReboot((host) => host === "cp1" && prober.send(50, FAILED, "api-read"));
        const text = await exits(0, "reboot --accept-downtime");
        assert.match(text, /50 of 70 requests failed \(50 in accepted downtime\)\n[^]*lb\d: done/);
    });

    it("finishes a renewal that an earlier release started without --accept-downtime, and exits with 5", async () => {
        close();
        open("lb1 lb2 cp1* w1+ w2+");
        const stopFailing = before("certificates", "renewInPlace", () => assert.fail("interrupted"));
        const [, directory] = / in (\S+\/runs\/\S+)/.exec(await exits(1, "certs renew --accept-downtime"));
        stopFailing();
        const journal = `${directory}/journal.ndjson`;
        writeFileSync(journal, readFileSync(journal, "utf8").replace('"acceptDowntime":true,', ""));
        writeFileSync(`${directory}/events.ndjson`, "");
        prober.atStart = () => prober.send(50, FAILED, "api-read");
        assert.match(await exits(5, "resume"), /w2: done/);
        await exits(4, "certs renew --accept-downtime");
    });

    it("is not stopped by an inconclusive measurement, but by the failures that it did count", async () => {
        atReboot(() => prober.send(50, { ...FAILED, judged: false }));
        assert.match(await exits(5, REBOOT), /: inconclusive/);
        atReboot(() => prober.send(1, FAILED));
        assert.match(await exits(4, REBOOT), /: inconclusive[^]*1 failed requests.*no further host starts/);
    });

    it("starts no further host without its prober, and continues as advised", async () => {
        const fix = atReboot(() => prober.crash());
        const text = await exits(4, REBOOT);
        assert.match(text, /Availability is unknown[^]*the prober has exited, so no further[^]*is inconclusive/);
        assert.deepEqual(rebooted(), ["w1"]);
        fix();
        await exits(0, advisedCommand(text, "to continue"));
    });

    describe("ends with its verdict, also in its log,", () => {
        const stuck = () => (operator.world.hosts.get("w1").trouble = "never-back");
        const blockGate = (ports) =>
            (ports.health.blockers = async () => (rebooted().length > 0 ? [{ name: "DiskFull" }] : []));
        const loseLock = () => (operator.world.lease = { ...operator.world.lease, holder: "", resourceVersion: "0" });
        const ENDS = {
            "when a phase fails": [1, REBOOT, stuck],
            "when a hook refuses a host": [4, `${REBOOT} --hook-before false`],
            "after a signal": [130, REBOOT, () => atReboot(() => operator.interrupt())],
            "when its window closes": [6, `${REBOOT} --host-delay 5m --window daily\t12:00-12:02\tUTC`],
            "when a gate times out": [4, REBOOT, () => operator.inject(blockGate)],
            "when its lock is lost": [75, REBOOT, () => atReboot(loseLock)],
            "when an abort fails": [1, `abort ${APPLICATION}`, async () => (stuck(), exits(1, REBOOT))],
        };
        for (const [name, [code, line, prepare]] of Object.entries(ENDS))
            it(name, async () => {
                await prepare?.();
                const text = await exits(code, line);
                const verdict =
                    /Application: 0 of 20 .*\n.*Kubernetes API: .*\n.*Measured the application and the API .*: within budget\n/;
                assert.match(text, verdict);
                const [, directory] = /the report is (.*)\/availability.*\/report.html/.exec(text)!;
                assert.match(readFileSync(`${directory}/run.log`, "utf8"), verdict);
            });
    });
});
