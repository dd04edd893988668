import assert from "node:assert/strict";
import { once } from "node:events";
import { Agent, createServer, get } from "node:https";
import { text } from "node:stream/consumers";
import { dialDirectly, useDial } from "../../../maintenance/adapters/kubernetes/client/dial";
import { Duration } from "../../../model/duration";
import { testCa } from "../../fakes/testCertificates";

describe("an HTTPS agent with a custom dial function", () => {
    let server;
    before(async () => {
        const identity = testCa().issue("127.0.0.1", new Date(Date.now() + 3_600_000));
        server = createServer(identity, (_, response) => response.end("ok"));
        await once(server.listen(0, "127.0.0.1"), "listening");
    });
    after(() => server.close());

    // Node.js fails the request otherwise, but only if the server is fast enough.
    it("sends nothing before the request has a socket", async () => {
        let connection, sent;
        const agent = new Agent({ rejectUnauthorized: false });
        useDial(agent, async (...target) => (connection = await dialDirectly(...target)), Duration.seconds(10));
        const request = get({ host: "127.0.0.1", port: server.address().port, agent });
        request.once("socket", () => (sent = connection.bytesWritten));
        const [response] = await once(request, "response");
        assert.equal(await text(response), "ok");
        assert.equal(sent, 0);
    });
});
