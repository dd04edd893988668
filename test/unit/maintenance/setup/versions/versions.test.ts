import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { parse } from "yaml";
import { bundleFiles, bundleImages, readBundleSpec } from "../../../../../maintenance/setup/bundle/bundleContents";
import { run } from "../../../../../maintenance/cli/main";
import { artifactsOf, repositoryAndTag } from "../../../../../steps/artifacts/catalogue";
import { COMPONENTS, newestInCatalogue } from "../../../../../steps/artifacts/newestVersions";
import { versionWarnings } from "../../../../../steps/artifacts/versionWarnings";
import { fakeIo } from "../../../../fakes/fakeIo";
import { testCa } from "../../../../fakes/testCertificates";

const sha256 = (text) => createHash("sha256").update(text).digest("hex");
const manifestOf = (reference) => JSON.stringify({ reference, layers: [] });

describe("quorate versions, with a mirror and a registry that has a private CA @slow", () => {
    /** By path: a body, or a function that responds. */
    const served = new Map();
    let directory, files, registry, mirror, original;

    function respond({ url }, response) {
        const found = served.get(url);
        if (typeof found === "function") found(response);
        else response.writeHead(found === undefined ? 404 : 200).end(found);
    }

    function publish(component, version) {
        const { files, images } = artifactsOf(component, version);
        for (const { url, checksumUrl } of files) {
            const path = checksumUrl.replace("https:/", "");
            served.set(path, `${served.get(path) ?? ""}${sha256(url)}  ${basename(url)}\n`);
        }
        for (const { reference } of images) {
            const [repository, tag] = repositoryAndTag(reference);
            served.set(`/v2/${repository.replace(/^[^/]+/, "k8s")}/manifests/${tag}`, manifestOf(reference));
        }
    }

    const path = () => join(directory, "Pulumi.prod.yaml");
    const text = () => readFileSync(path(), "utf8");
    /** Refuses missing and unused values, as a preview does. */
    const accepted = () => readBundleSpec(directory, "prod");
    const KUBELET = "/dl.k8s.io/release/v1.36.90/bin/linux/arm64/kubelet.sha256";
    const PROXY = "/v2/k8s/kube-proxy/manifests/v1.36.90";

    async function versions(...args) {
        const { io, printed } = fakeIo();
        return { code: await run(["versions", "--stack", "prod", "--cwd", directory, ...args], io), ...printed() };
    }

    async function pin(...args) {
        const result = await versions("--pin", ...args);
        assert.equal(result.code, 0, result.err);
        return result;
    }

    before(async () => {
        const ca = testCa();
        files = createServer(respond);
        registry = createTlsServer(ca.issue("127.0.0.1", new Date(Date.now() + 3_600_000)), respond);
        for (const server of [files, registry]) await once(server.listen(0, "127.0.0.1"), "listening");
        mirror = `http://127.0.0.1:${files.address().port}`;
        const host = `127.0.0.1:${registry.address().port}`;
        original = `# Production
config:
  other:mode: 0644
  quorate:cluster:
    versions:
      # Ask first.
      kubernetes: v1.36.3 # since July
    artifacts:
      source: mirror
      url: ${mirror}
      imageRegistry: ${host}/k8s # ours

    # Registries
    registries: ${JSON.stringify([{ host, ca: ca.pem }])}
`;
    });
    after(() => [files, registry].forEach((server) => server.close().closeAllConnections()));
    beforeEach(() => {
        directory = mkdtempSync(join(tmpdir(), "quorate-versions-"));
        writeFileSync(path(), original);
        served.clear();
        publish("kubernetes", "1.36.90");
    });
    afterEach(() => rmSync(directory, { recursive: true }));

    it("shows the newest complete patch release across gaps, and writes nothing", async () => {
        for (const version of ["1.36.98", "1.36.99"]) publish("kubernetes", version);
        served.delete(PROXY.replace("90", "99"));
        const { code, out } = await versions("kubernetes=1.36.85");
        assert.match(out, /kubernetes +v1\.36\.3 +v1\.36\.98\n.*catalogue is dated \d{4}-/);
        assert.deepEqual([code, text()], [0, original]);
    });

    it("does not mistake an empty mirror for a cluster that is up to date", async () => {
        const { code, out, err } = await versions("runc");
        assert.match(out, /runc .*\(default\) +unknown/);
        assert.match(err, /runc: the source lacks checksum files/);
        assert.equal(code, 1);
    });

    it("names the file that a mirror for one architecture lacks", async () => {
        served.delete(KUBELET);
        const { code, err } = await versions("kubernetes=1.36.90");
        assert.ok(err.includes(`${mirror}${KUBELET}: HTTP 404`), err);
        assert.equal(code, 1);
    });

    it("does not show a release of a minor version that the catalogue lacks", async () => {
        const { code, out, err } = await versions("kubernetes=1.90", "--from", "catalogue");
        assert.doesNotMatch(out, /v1\.90\.0/);
        assert.match(err, /the catalogue has no release of 1\.90/);
        assert.equal(code, 1);
    });

    it("advises an exact version at a mirror that responds with 403 for absent files", async () => {
        for (const { checksumUrl } of artifactsOf("kubernetes", "1.36.4").files)
            served.set(checksumUrl.replace("https:/", ""), (response) => response.writeHead(403).end());
        assert.match((await versions("--pin", "kubernetes")).err, /HTTP 403.*COMPONENT=VERSION/);
        assert.equal(text(), original);
        await pin("kubernetes=1.36.90");
    });

    /** Fails with these statuses first. Returns the times of the requests. */
    function busy(at, statuses, headers = {}) {
        const [body, times] = [served.get(at), []];
        served.set(at, (response) => {
            const status = statuses[times.push(Date.now()) - 1];
            response.writeHead(status ?? 200, headers).end(status ? "busy" : body);
        });
        return times;
    }

    it("retries a busy source, and waits as long as Retry-After requests", async () => {
        const [file, image] = [busy(KUBELET, [429], { "retry-after": "2" }), busy(PROXY, [503])];
        await pin("kubernetes=1.36.90");
        assert.deepEqual([file.length, image.length], [2, 2]);
        assert.ok(file[1] - file[0] >= 1990);
        assert.equal(accepted().versions.kubernetes.toString(), "v1.36.90");
    });

    for (const [name, attempts, expected] of [
        ["0", 4, /HTTP 503\n.*Try again later/],
        ["3600", 1, /HTTP 503, and asks to wait 3600s\n.*Try again later/],
        ["a date", 1, /asks to wait [67]\d{3}s/],
    ])
        it(`gives up on a source that stays busy, with ${attempts} requests for Retry-After: ${name}`, async () => {
            const wait = name === "a date" ? new Date(Date.now() + 7_200_000).toUTCString() : name;
            const times = busy(KUBELET, Array(9).fill(503), { "retry-after": wait });
            const { code, err } = await versions("--pin", "kubernetes=1.36.90");
            assert.match(err, expected);
            assert.deepEqual([code, times.length, text()], [1, attempts, original]);
        });

    for (const [cause, response, advice] of [
        ["an absent file", undefined, /^Name only the components that the source has/],
        ["a dropped connection", (response) => response.destroy(), /^Check the source's URL, the network/],
        ["a login", (response) => response.writeHead(401).end(), /^ {2}kubernetes: .*\.netrc$/],
        ["a login page", "<html>", /^Check that the source is a mirror/],
    ])
        it(`ends with the advice that fits ${cause}`, async () => {
            served.set(KUBELET, response);
            assert.match((await versions("--pin", "kubernetes=1.36.90")).err.trim().split("\n").at(-1), advice);
        });

    it("pins a version that the catalogue lacks, keeps every other line, and is then done", async () => {
        served.set("/moved", served.get(KUBELET));
        served.set(KUBELET, (response) => response.writeHead(302, { location: "/moved" }).end("moved"));
        assert.match((await pin("kubernetes=1.36.90")).err, /plain HTTP/);
        const kubelet = bundleFiles(accepted(), "arm64").find(({ url }) => url.endsWith("/kubelet"));
        assert.equal(kubelet.sha256, sha256(`https://${kubelet.mirrorPath}`));
        const proxy = bundleImages(accepted()).find(({ path }) => path.includes("kube-proxy"));
        assert.ok(proxy.source.endsWith(sha256(manifestOf("registry.k8s.io/kube-proxy:v1.36.90"))));
        const others = text().replace(/^ +(checksums:|digests:|\S+: \S*[0-9a-f]{64})\n/gm, "");
        assert.equal(others, original.replace("v1.36.3", "v1.36.90"));
        served.clear();
        assert.match((await pin("kubernetes=1.36.90")).out, /is unchanged/);
    });

    it("warns when it pins an older release", async () => {
        assert.doesNotMatch((await pin("kubernetes=1.36.90")).err, /older/);
        assert.match((await pin("kubernetes=1.36.3")).err, /v1\.36\.3 is older than the configured v1\.36\.90/);
    });

    it("removes only the previous version's values", async () => {
        await pin("kubernetes=1.36.90");
        await pin("kubernetes=1.36.3");
        assert.equal(text(), original);
        publish("runc", "1.5.90");
        publish("kubernetes", "1.37.90");
        await pin("kubernetes=1.36.90", "runc=1.5.90");
        await pin("kubernetes=1.37.90");
        assert.equal(Object.keys(accepted().artifacts.checksums).length, 8);
    });

    it("returns to a release of the catalogue in a stack without a mirror", async () => {
        const plain = original.replace(/mirror\n[^]*# ours/, "release");
        writeFileSync(path(), plain);
        for (const version of ["1.36.90", "1.36.91"]) {
            served.clear();
            publish("kubernetes", version);
            await pin(`kubernetes=${version}`, "--from", mirror, "--registry", `${mirror}/k8s`);
        }
        await pin("kubernetes=1.36.3", "--from", "catalogue");
        assert.equal(text(), plain);
    });

    it("searches the stack's own minor version from its release upward, so it never downgrades", async () => {
        await pin("kubernetes=1.36.90");
        assert.match((await pin("kubernetes=1.36", "--from", "catalogue")).out, /is unchanged/);
        publish("kubernetes", "1.36.91");
        await pin("kubernetes=1.36");
        assert.equal(String(accepted().versions.kubernetes), "v1.36.91");
    });

    it("finds the file of a stack that is named with its organization", async () => {
        for (const stack of ["acme/prod", "acme/shop/prod"]) {
            const { out, err } = await versions("--stack", stack, "--from", "catalogue");
            assert.match(out, /Versions of Pulumi\.prod\.yaml/, err);
        }
    });

    it("removes every warning about versions with one command", async () => {
        for (const component of COMPONENTS) publish(component, String(accepted().versions[component]));
        publish("containerd", "2.3.9");
        publish("runc", "1.4.4");
        assert.equal(versionWarnings(accepted()).length, 2);
        await pin();
        assert.deepEqual(versionWarnings(accepted()), []);
    });

    it("pins a minor version's newest release from the catalogue, and only prints in a dry run", async () => {
        const { out } = await pin("kubernetes=1.37", "--from", "catalogue", "--dry-run");
        assert.deepEqual(parse(out), { versions: { kubernetes: newestInCatalogue("kubernetes", "1.37") } });
        assert.equal(text(), original);
    });

    const withHeaders = (status, headers) => (response) => response.writeHead(status, headers).end(manifestOf("other"));
    for (const [what, at, response, expected] of [
        ["a missing file", KUBELET, undefined, /kubelet\.sha256: HTTP 404/],
        ["a login page", KUBELET, "<html>", /has 0 checksums/],
        ["a dropped connection", KUBELET, (response) => response.destroy(), /kubelet\.sha256: curl/],
        [
            "another file's checksum",
            KUBELET,
            sha256(`https:/${KUBELET.replace("let.sha256", "adm")}`),
            /also the checksum/,
        ],
        ["a changed manifest", PROXY, withHeaders(200, { "docker-content-digest": "sha256:00" }), /does not match/],
        ["a registry that needs a login", PROXY, withHeaders(401, { "www-authenticate": "Basic" }), /\.netrc/],
        ["a redirect to plain HTTP", PROXY, (response) => withHeaders(302, { location: mirror })(response), /Protocol/],
    ]) {
        it(`changes nothing after ${what}`, async () => {
            served.set(at, response);
            const { code, err } = await versions("--pin", "runc=1.5.2", "kubernetes=1.36.90");
            assert.match(err, expected);
            assert.notEqual(code, 0);
            assert.equal(text(), original);
        });
    }

    it("keeps an edit that was made during the lookup", async () => {
        served.set(PROXY, (response) => {
            appendFileSync(path(), "# new\n");
            response.end(manifestOf("proxy"));
        });
        assert.match((await versions("--pin", "kubernetes=1.36.90")).err, /was edited during the lookup/);
        assert.equal(text(), `${original}# new\n`);
    });

    for (const [style, change] of Object.entries({
        JSON: (text) => JSON.stringify(parse(text), null, 2),
        CRLF: (text) => text.replaceAll("\n", "\r\n"),
        "a byte order mark and no last newline": (text) => `\uFEFF${text.trimEnd()}`,
        "document markers and four spaces": (text) => `---\n${text.replace(/^ +/gm, "$&$&")}...\n`,
        "flow maps": (text) => text.replace(/versions:\n.*\n.*/, "versions: { kubernetes: '1.36.3' }"),
        "empty keys": (text) => text.replace("source:", "checksums: {} # none\n      digests:\n      source:"),
    })) {
        it(`edits a file with ${style}`, async () => {
            writeFileSync(path(), change(original));
            for (const version of ["v1.36.90", "v1.36.4"]) {
                await pin(`kubernetes=${version}`, "pause=3.10");
                assert.deepEqual(
                    [String(accepted().versions.kubernetes), accepted().versions.pause],
                    [version, "3.10"],
                );
                if (style === "JSON") JSON.parse(text());
            }
        });
    }

    it("refuses to change a value that an alias shares", async () => {
        const shared = `${original.replace("v1.36.3", "&version v1.36.3")}  other:version: *version\n`;
        writeFileSync(path(), shared);
        assert.match((await versions("--pin", "kubernetes=1.36.4")).err, /without YAML anchors/);
        assert.equal(text(), shared);
    });

    it("warns if the project has another version of quorate", async () => {
        mkdirSync(join(directory, "node_modules/quorate"), { recursive: true });
        writeFileSync(join(directory, "node_modules/quorate/package.json"), '{"version":"0.2.0"}');
        assert.match((await versions("--from", "catalogue")).err, /but the project has 0\.2\.0/);
    });

    it("refuses wrong arguments, without printing a password", async () => {
        const login = `--from ${mirror.replace("//", "//me:hunter2@")}`;
        for (const args of ["k8s", "runc=", "kubernetes=1.33", "etcd=3.7.0-rc.0", "runc runc=1.5", login]) {
            const { code, err } = await versions("--pin", ...args.split(" "));
            assert.deepEqual([code, err.includes("hunter2")], [2, false], args);
        }
    });
});
