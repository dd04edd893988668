import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { connect } from "node:net";
import { text as textOf } from "node:stream/consumers";
import { promisify } from "node:util";
import { z } from "zod";
import { run } from "../../../../maintenance/cli/main";
import { notify } from "../../../../maintenance/engine/notify";
import { fakeIo } from "../../../fakes/fakeIo";
import { testCa } from "../../../fakes/testCertificates";
import { temporaryLab } from "../../lab/support";

const QUOTED = 'pod "<!channel> @everyone [a](http://b) ``` *x* &lt;" failed';
const NOTICE = {
    cluster: "my_prod",
    runId: "r1",
    state: "stopped",
    text: `${QUOTED}\nrun \`quorate resume\``,
    command: "upgrade",
    exitCode: 5,
    verdict: "over budget",
};
const HEADING = "my_prod: upgrade stopped (over budget, exit code 5)";

const textRun = z.object({ type: z.literal("TextRun"), text: z.string().min(1) });
const card = z.object({
    type: z.literal("AdaptiveCard"),
    version: z.string(),
    body: z.array(z.object({ type: z.literal("RichTextBlock"), inlines: z.array(textRun) })),
});
const teams = z
    .object({
        type: z.literal("message"),
        attachments: z
            .array(z.object({ contentType: z.literal("application/vnd.microsoft.card.adaptive"), content: card }))
            .refine((attachments) => Buffer.byteLength(JSON.stringify(attachments)) < 28_000),
    })
    .transform(({ attachments }) => attachments[0].content.body.map(({ inlines }) => inlines[0].text).join("\n"));
const slack = z
    .object({
        text: z
            .string()
            .regex(/^[^<>]*$/)
            .max(40_000),
        mrkdwn: z.literal(false),
    })
    .transform(({ text }) => text.replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&"));
const discord = z
    .object({
        content: z
            .string()
            .max(2000)
            .regex(/^.*\n```\n((?!```)[^])*\n```$/),
        allowed_mentions: z.object({ parse: z.tuple([]) }),
    })
    .transform(({ content }) => content.replace(/\n```$|```\n|\*\*|\u200b|\\/g, ""));

/** By path: the service's documented format, which yields the text that a reader sees. */
const SERVICES = {
    "/services/T01/B01/s3cret": slack,
    "/api/webhooks/1/s3cret/slack": discord,
    "/api/webhooks/1/s3cret/slack/?thread_id=2": discord,
    "/api/webhooks/1/s3cret?thread_id=2": discord,
    "/api/v10/webhooks/1/s3cret": discord,
    "/powerautomate/automations/direct/workflows/a1/triggers/manual/paths/invoke?sig=s3cret": teams,
    "/webhookb2/a@b/IncomingWebhook/s3cret/c": teams,
};

describe("notifications", () => {
    const [ca, directory] = [testCa(), temporaryLab()];
    let received, proxied;
    /** `/STATUS/LOCATION` responds with that status. */
    function respond(request, response) {
        void textOf(request).then((body) => {
            received.push({ url: request.url, headers: request.headers, body: body && JSON.parse(body) });
            const [, status = "200", location = "/"] = /^\/(\d{3})\/(.+)?/.exec(request.url) ?? [];
            response.writeHead(Number(status), { location }).end(request.url);
        });
    }
    const [webhook, other] = [createServer(respond), createServer(respond)];
    const secure = createTlsServer(ca.issue("127.0.0.2", new Date(Date.now() + 3_600_000)), respond);
    const proxy = createServer(({ url, headers }, response) => {
        proxied.push([url, headers["proxy-authorization"]]);
        response.writeHead(url.endsWith("/forbidden") ? 403 : 200).end();
    }).on("connect", ({ url, headers }, client) => {
        proxied.push([url, headers["proxy-authorization"]]);
        client.on("error", () => undefined);
        if (headers["proxy-authorization"] === undefined) return void client.end("HTTP/1.1 407 Login\r\n\r\n");
        client.write("HTTP/1.1 200 OK\r\n\r\n");
        client.pipe(connect(secure.address().port, "127.0.0.2").on("error", () => undefined)).pipe(client);
    });
    const hostOf = (server) => `${server.address().address}:${server.address().port}`;
    const urlOf = (path, server = webhook) => `http://${hostOf(server)}${path}`;
    const servers = [webhook, secure, proxy, other];

    async function send(url, environment = {}, notice = NOTICE) {
        const warnings = [];
        const isDelivered = await notify(url, notice, (line) => warnings.push(line), environment);
        assert.equal(warnings.length, isDelivered ? 0 : 1);
        assert.doesNotMatch(warnings.join(), /s3cret/);
        return warnings.join();
    }

    before(async () => {
        for (const server of servers)
            await once(server.listen(0, server === other ? "127.0.0.1" : "127.0.0.2"), "listening");
    });
    beforeEach(() => ([received, proxied] = [[], []]));
    after(() => servers.forEach((server) => server.close().closeAllConnections()));

    for (const [path, format] of Object.entries(SERVICES)) {
        it(`name the cluster and the result, and keep quoted text as text, at ${path}`, async () => {
            assert.equal(await send(urlOf(path)), "");
            assert.equal(format.parse(received[0].body), `${HEADING}\n${NOTICE.text}`);
            // Discord's own format belongs to the URL without the suffix.
            assert.equal(received[0].url, path.replace(/\/slack\/?/, ""));
            assert.match(received[0].headers["user-agent"], /^quorate\//);
        });

        it(`keep the start and the next step of a long text at ${path}`, async () => {
            for (const filler of ["`", "<", "😀", "a\n", "\n"]) {
                await send(urlOf(path), {}, { ...NOTICE, text: `first${filler.repeat(50_000)}next step` });
                const shown = format.parse(received.at(-1).body);
                assert.match(shown, /^my_prod.*\nfirst[^]*next step$/);
                assert.ok(shown.isWellFormed());
            }
        });
    }

    it("say in the heading if a run has measured no application", async () => {
        const notice = { ...NOTICE, state: "finished", exitCode: 0, verdict: "not measured" };
        await send(urlOf("/services/T01/B01/s3cret"), {}, notice);
        assert.match(received[0].body.text, /^my_prod: upgrade finished \(applications not measured\)\n/);
    });

    it("keep their fields for a plain webhook and for workflows", async () => {
        for (const path of ["/hook", "/triggers/T01/1/s3cret", "/workflows/a1/triggers/manual/paths/invoke"]) {
            await send(urlOf(path));
            const { type, attachments, ...fields } = received.at(-1).body;
            assert.deepEqual(fields, NOTICE);
        }
    });

    it("are not delivered by a redirect that would drop the body", async () => {
        for (const status of [301, 302, 303]) assert.match(await send(urlOf(`/${status}//s3cret`)), /redirect/);
        assert.equal(received.length, 3);
    });

    it("follow a redirect that keeps the body, and send credentials only to their own server", async () => {
        assert.equal(await send(urlOf(`/307//308/${urlOf("/end", other)}`).replace("//", "//ann:s3cret@")), "");
        const login = `Basic ${btoa("ann:s3cret")}`;
        assert.deepEqual(
            received.map(({ headers, body }) => [headers.authorization, body]),
            [login, login, undefined].map((authorization) => [authorization, NOTICE]),
        );
        assert.match(await send(urlOf("/307/?again")), /redirect/);
    });

    it("suggest http:// if the webhook's port has no TLS", async () => {
        assert.match(await send(`https://${hostOf(webhook)}/s3cret`), /EPROTO; .*http:\/\//);
    });

    it("use the proxy of the URL's scheme, with its login", async () => {
        const address = `ann:s3cret@${hostOf(proxy)}`;
        assert.equal(await send(urlOf("/hook"), { http_proxy: `http://${address}` }), "");
        assert.match(await send(`https://${hostOf(secure)}/s3cret`, { HTTPS_PROXY: address }), /NODE_EXTRA_CA_CERTS/);
        const login = `Basic ${btoa("ann:s3cret")}`;
        assert.deepEqual(proxied, [
            [urlOf("/hook"), login],
            [hostOf(secure), login],
        ]);
    });

    it("arrive through a proxy only if the certificate is for the webhook's address @slow", async () => {
        writeFileSync(directory.path("ca"), ca.pem);
        const env = { https_proxy: `ann:s3cret@${hostOf(proxy)}`, NODE_EXTRA_CA_CERTS: directory.path("ca") };
        const cli = ["--require", "./test/runner/loader.cjs", "maintenance/cli/main.ts", "notify", "--url"];
        const test = (host) => promisify(execFile)(process.execPath, [...cli, `https://${host}/`], { env });
        // The proxy connects every request to the same server.
        await assert.rejects(test("127.0.0.3"), /ERR_TLS_CERT_ALTNAME_INVALID/);
        await test(hostOf(secure));
        assert.deepEqual([proxied.length, received.length], [2, 1]);
    });

    it("bypass the proxy for this machine and for no_proxy", async () => {
        const http_proxy = urlOf("", proxy);
        await send(urlOf("/", other), { http_proxy });
        await send(urlOf("/"), { https_proxy: http_proxy });
        for (const NO_PROXY of ["*", "a.test, 127.0.0.2", hostOf(webhook), "127.0.0.0/8"])
            await send(urlOf("/"), { http_proxy, NO_PROXY });
        assert.deepEqual([received.length, proxied], [6, []]);
    });

    it("blame a proxy that refuses, is down or is misspelled", async () => {
        const sendViaProxy = (https_proxy) => send(`https://${hostOf(secure)}/s3cret`, { https_proxy });
        assert.match(await sendViaProxy(urlOf("", proxy)), /the proxy responded with 407/);
        assert.match(await sendViaProxy("http://ann:s3cret@127.0.0.1:1"), /ECONNREFUSED.*proxy/);
        assert.match(
            await sendViaProxy("ftp://ann:s3cret@127.0.0.1:1"),
            /https_proxy is not an HTTP, HTTPS or SOCKS URL/,
        );
        assert.match(
            await send(urlOf("/forbidden"), { http_proxy: urlOf("", proxy) }),
            /403.* through the proxy .*no_proxy/,
        );
    });

    it("are sent directly if the variable names a SOCKS proxy", async () => {
        await send(urlOf("/"), { http_proxy: "socks5://127.0.0.1:1" });
        assert.equal(received.length, 1);
    });

    for (const [who, reply] of [
        ["a proxy", ""],
        ["a webhook behind a proxy", "HTTP/1.1 200 OK\r\n\r\n"],
    ])
        it(`give up on ${who} that never responds @slow`, async () => {
            const silent = createServer().on("connect", (_, client) => {
                client.resume().on("end", () => client.end());
                client.write(reply);
            });
            await once(silent.listen(0, "127.0.0.1"), "listening");
            assert.match(
                await send(`https://${hostOf(secure)}/`, { https_proxy: urlOf("", silent) }),
                /no response within/,
            );
            await once(silent.close(), "close");
        });

    it("can be tested with `quorate notify`", async () => {
        const test = async (path, ...args) => {
            const { io, printed } = fakeIo();
            return { code: await run(["notify", "--url", urlOf(path), ...args], io), ...printed() };
        };
        const sent = await test("/services/T01/B01/s3cret", "--stack", "prod");
        assert.deepEqual(sent, { code: 0, out: "Slack has accepted the test notification.\n", err: "" });
        assert.match(slack.parse(received[0].body), /^prod: notify finished\nthis is a test/);
        const { code, err } = await test("/404/s3cret");
        assert.equal(code, 1);
        assert.match(err, /^quorate: the webhook responded with 404 \(check its URL\)\n$/);
    });
});
