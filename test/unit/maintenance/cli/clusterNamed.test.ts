import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { once } from "node:events";
import { run } from "../../../../maintenance/cli/main";
import { kubeconfigOf, startApiServer } from "../../../fakes/apiServer";
import { fakeIo } from "../../../fakes/fakeIo";
import { testCa } from "../../../fakes/testCertificates";

describe("a printed command", () => {
    let directory, server, file;
    before(async () => {
        const ca = testCa();
        directory = mkdtempSync(join(tmpdir(), "quorate-named-"));
        server = await startApiServer(ca, { "/api/v1/namespaces/nope": { status: 404, body: {} } });
        file = join(directory, "my config");
        writeFileSync(file, kubeconfigOf(server.url, ca.pem));
    });
    after(async () => {
        rmSync(directory, { recursive: true });
        await server.close();
    });

    async function advice(args, environment = {}) {
        const { io, printed } = fakeIo({ environment });
        await run(["doctor", "--namespace", "nope", ...args], io);
        return /`(.*)`/.exec(printed().err)?.[1] ?? printed().err;
    }

    it("names the kubeconfig and context of the options", async () => {
        const expected = `kubectl --kubeconfig '${file}' --context x get namespaces`;
        assert.equal(await advice(["--kubeconfig", file, "--context", "x"]), expected);
    });

    it("names those of the environment, which another shell does not have", async () => {
        assert.equal(
            await advice([], { KUBECONFIG: file }),
            `kubectl --kubeconfig '${file}' --context x get namespaces`,
        );
        const both = `${file}:/none`;
        assert.equal(await advice([], { KUBECONFIG: both }), `KUBECONFIG='${both}' kubectl --context x get namespaces`);
    });

    it("names the cluster in a notification", async () => {
        const notices = [];
        const webhook = createServer(
            (request, response) => void json(request).then((notice) => response.end(String(notices.push(notice)))),
        );
        await once(webhook.listen(0, "127.0.0.1"), "listening");
        const { io } = fakeIo({ environment: { XDG_STATE_HOME: directory } });
        const url = `http://127.0.0.1:${webhook.address().port}/`;
        await run(["reboot", "--cluster", file, "--context", "x", "--notify", url], io);
        webhook.close().closeAllConnections();
        assert.match(notices[0].text, /`quorate discover[^`]* --context x`/);
    });
});
