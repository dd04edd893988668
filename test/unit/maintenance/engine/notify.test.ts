import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { restoreJob } from "../../../../maintenance/actions/restore/restore";
import { Notifier } from "../../../../maintenance/engine/notifier";
import { type Notice, notify } from "../../../../maintenance/engine/notify";
import { fakeIo } from "../../../fakes/fakeIo";
import { type EtcdFaultPlan, EtcdWorld, failing, SNAPSHOT } from "./simulation/etcdWorld";

/** What a webhook receives after the notice of a restore's start. */
async function noticesOf(faultPlan: EtcdFaultPlan): Promise<string> {
    const notices: Notice[] = [];
    const server = createServer((request, response) => {
        void json(request).then((notice) => {
            notices.push(notice as Notice);
            response.end();
        });
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const state = mkdtempSync(join(tmpdir(), "quorate-notices-"));
    try {
        const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
        const { io } = fakeIo({ environment: { XDG_STATE_HOME: state } });
        const notifier = new Notifier({ url, command: "restore", source: "test", unattended: false }, io);
        const restore = (cluster) => restoreJob(cluster, SNAPSHOT, { identities: "key" });
        const { code, error } = await new EtcdWorld().run(restore, { ...faultPlan, options: { notifier } });
        notifier.add(error);
        await notifier.finish(code);
    } finally {
        rmSync(state, { recursive: true });
        server.closeAllConnections();
        server.close();
    }
    assert.equal(notices.shift()?.state, "started");
    return notices.map(({ state, text }) => `${state}: ${text}`).join("\n");
}

describe("the webhook of a run that takes the host lock", () => {
    it("is notified when it has finished", async () => {
        assert.equal(await noticesOf({}), "finished: the restore has finished");
    });

    it("is notified why it was rolled back", async () => {
        assert.match(await noticesOf(failing(/^makeData/)), /^refused: .*it failed/);
    });

    it("is notified why it has stopped", async () => {
        assert.match(await noticesOf(failing(/^settle/)), /^stopped: .*it failed/);
    });
});

describe("a webhook with a user and password in its URL", () => {
    it("gets them as basic authentication, and no warning shows them", async () => {
        const received: unknown[] = [];
        const server = createServer((request, response) => {
            received.push([request.url, request.headers.authorization]);
            response.writeHead(500).end();
        });
        await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
        const url = `http://robot:s3cret%40@127.0.0.1:${(server.address() as AddressInfo).port}/hook?key=s3cret`;
        const warnings: string[] = [];
        await notify(url, { cluster: "c", runId: "r", state: "started", text: "t" }, (line) => warnings.push(line), {});
        server.closeAllConnections();
        server.close();
        assert.deepEqual(warnings, ['the webhook responded with 500; the notice "t" may be lost']);
        assert.deepEqual(received, [["/hook?key=s3cret", `Basic ${btoa("robot:s3cret@")}`]]);
    });
});
