import assert from "node:assert/strict";
import { createSecureContext } from "node:tls";
import { ingressTargets } from "../../../maintenance/probe/clusterTargets";
import type { Sample } from "../../../maintenance/probe/sample";
import { SUCCESS } from "../../../maintenance/probe/servedStatuses";
import { unwatched } from "../../../maintenance/probe/stallWatch";
import { type HeldSessions, holdSessions } from "../../../maintenance/probe/webSocketSessions";
import { sampleInventory } from "../../fakes/sampleCluster";
import { testCa } from "../../fakes/testCertificates";
import { pause } from "./probedCluster";
import { startTlsServer, type TlsServer, TOMORROW } from "./probeTlsServer";

describe("the prober's WebSocket sessions", function () {
    this.timeout(60_000);
    let web: TlsServer;
    let held: HeldSessions;
    let samples: Sample[];

    async function until(condition: () => boolean): Promise<void> {
        while (!condition()) await pause(10);
    }
    const waitForSessions = (count: number) => until(() => samples.filter(({ ok }) => ok).length >= count);
    async function result() {
        const { sessions, planned } = await held.finish();
        assert.equal(planned, samples.length);
        return { ...sessions, failed: samples.filter(({ ok }) => !ok).map(({ status }) => status) };
    }
    const NONE = { held: 3, closed: 0, reset: 0, silent: 0, failed: [] };

    beforeEach(async () => {
        const ca = testCa();
        web = await startTlsServer(ca.issue("shop.test", TOMORROW));
        const plan = { ingressUrl: web.url.replace("https", "wss"), ingressHost: "shop.test", ingressServed: SUCCESS };
        const [target] = ingressTargets(sampleInventory(), { ...plan, ingressRate: 1, apiRate: 0, backendRate: 0 });
        const endpoint = { ...target.endpoint, secureContext: createSecureContext({ ca: ca.pem }) };
        samples = [];
        const recorder = { add: (sample: Sample) => void samples.push(sample), moment: unwatched };
        held = holdSessions({ ...target, channels: 3, endpoint }, 3000, recorder);
        await waitForSessions(3);
    });
    afterEach(async () => {
        await held.finish();
        await web.close();
    });

    it("counts close frames and resets, reconnects, and fails nothing", async () => {
        web.webSockets.clients.forEach((client) => client.close(1001));
        await waitForSessions(6);
        web.sockets.forEach((socket) => socket.resetAndDestroy());
        await waitForSessions(9);
        assert.deepEqual(await result(), { ...NONE, closed: 3, reset: 3 });
    });

    it("detects an unresponsive session, and keeps those that respond to pings", async () => {
        [...web.webSockets.clients][0].pause();
        await waitForSessions(4);
        assert.deepEqual(await result(), { ...NONE, silent: 1 });
    });

    it("fails a reconnect once, however many attempts it takes", async () => {
        let attempts = 0;
        web.accepts = () => ++attempts > 2;
        [...web.webSockets.clients][0].close();
        await waitForSessions(4);
        assert.deepEqual(await result(), { ...NONE, closed: 1, failed: [503] });
        assert.ok(samples[4].planned - samples[3].planned > 1900, "one attempt a second");
    });

    it("closes its sessions with a close frame, and does not count that", async () => {
        const codes: number[] = [];
        web.webSockets.clients.forEach((client) => client.on("close", (code) => codes.push(code)));
        assert.deepEqual(await result(), NONE);
        await until(() => codes.length === 3);
        assert.deepEqual(codes, [1000, 1000, 1000]);
    });
});
