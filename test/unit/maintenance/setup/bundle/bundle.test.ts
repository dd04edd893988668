import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import os from "node:os";
import path from "node:path";
import { stringify } from "yaml";
import { run } from "../../../../../maintenance/cli/main";
import { versionsSchema } from "../../../../../model/cluster/programs";
import { downloads, fileOf, upstreamFiles } from "../../../../../steps/artifacts/downloads";

const VERSIONS = { kubernetes: "v1.36.99", etcd: "3.6.99", containerd: "2.3.99", runc: "1.4.99", cniPlugins: "1.9.99" };
const sha256 = (content) => createHash("sha256").update(content).digest("hex");
const DIGESTS = Object.fromEntries(
    [
        "kube-apiserver:v1.36.99",
        "kube-controller-manager:v1.36.99",
        "kube-scheduler:v1.36.99",
        "kube-proxy:v1.36.99",
        "etcd:3.6.99-0",
    ].map((image) => [`registry.k8s.io/${image}`, `sha256:${sha256(image)}`]),
);
/** A fake skopeo that writes its arguments into the archive. The long test `site` runs the real skopeo. */
const SKOPEO = `#!/bin/bash\n[ "$1" != --version ] || exit 0\nIFS=: read -r _ file _ <<<"\${!#}"\necho "$*" >"$file"\n`;

describe("quorate bundle", () => {
    const searchPath = process.env["PATH"];
    const served = new Map<string, Buffer>();
    let requests: string[];
    const server = createServer(({ url = "" }, response) => {
        requests.push(url);
        response.writeHead(served.has(url) ? 200 : 404).end(served.get(url));
    });
    let directory: string;
    const pathOf = (...names) => path.join(directory, ...names);
    const writeStack = (cluster) =>
        writeFileSync(pathOf("Pulumi.prod.yaml"), stringify({ config: { "quorate:cluster": cluster } }));
    const bundle = async (...args) => {
        const printed = { stdout: "", stderr: "" };
        const output = (name) => ({ write: (text) => (printed[name] += text) });
        const io = {
            environment: {},
            stdout: output("stdout"),
            stderr: output("stderr"),
            readStdin: async () => "",
            exit() {},
        };
        const stack = args[0] === "verify" ? [] : ["--stack", "prod", "--cwd", directory, "--arch", "arm64"];
        return { status: await run(["bundle", ...args, ...stack], io), ...printed };
    };

    before((done) => void server.listen(0, "127.0.0.1", done));
    after(() => void server.close());
    beforeEach(() => {
        requests = [];
        directory = mkdtempSync(path.join(os.tmpdir(), "quorate-bundle-"));
        writeFileSync(pathOf("skopeo"), SKOPEO, { mode: 0o755 });
        process.env["PATH"] = `${directory}:${searchPath}`;
        const versions = versionsSchema.parse(VERSIONS);
        const checksums = Object.fromEntries(upstreamFiles(versions).map(({ url }) => [url, sha256(url)]));
        for (const download of downloads(versions)) {
            const members = Object.values(download.members).map((member) => member.replaceAll("$arch", "arm64"));
            for (const member of members) {
                mkdirSync(path.dirname(pathOf("members", member)), { recursive: true });
                writeFileSync(pathOf("members", member), path.basename(member));
            }
            const content =
                members.length === 0
                    ? Buffer.from(download.name)
                    : execFileSync("tar", ["-cz", "-C", pathOf("members"), ...members]);
            const { url } = fileOf(download, "arm64");
            served.set(url.replace("https:/", ""), content);
            checksums[url] = sha256(content);
        }
        const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
        const images = [{ name: "shop", reference: "registry.example/shop:1" }];
        writeStack({
            versions: VERSIONS,
            artifacts: {
                source: "mirror",
                url,
                imageRegistry: "mirror.example/k8s",
                checksums,
                digests: DIGESTS,
                images,
            },
        });
    });
    afterEach(() => {
        process.env["PATH"] = searchPath;
        rmSync(directory, { recursive: true });
    });

    it("creates a bundle that sha256sum and verify accept, with each image pulled by its digest", async () => {
        const { status, stdout, stderr } = await bundle("create", pathOf("out"));
        assert.equal(status, 0, stderr);
        const line = `artifacts.sha256sums: ${sha256(readFileSync(pathOf("out/SHA256SUMS")))}\n`;
        assert.ok(stdout.endsWith(line));
        execFileSync("sha256sum", ["--check", "SHA256SUMS"], { cwd: pathOf("out") });
        for (const file of ["bin/kubelet", "bin/runc", "bin/etcdutl", "cni/bridge"])
            assert.equal(readFileSync(pathOf("out", file), "utf8"), path.basename(file));
        assert.match(
            readFileSync(pathOf("out/images/etcd.tar"), "utf8"),
            /--override-arch arm64 .* docker:\/\/mirror\.example\/k8s\/etcd@sha256:\w+ oci-archive:\S+:registry\.k8s\.io\/etcd:3\.6\.99-0\n/,
        );
        assert.ok(existsSync(pathOf("out/images/shop.tar")) && !existsSync(pathOf("out.partial")));
        assert.ok((await bundle("verify", pathOf("out"))).stdout.endsWith(line));
        assert.equal((await bundle("create", pathOf("out"))).status, 4);
    });

    it("creates none from a damaged download, and repeats only that download", async () => {
        const last = [...served.keys()].at(-1)!;
        const intact = served.get(last)!;
        served.set(last, Buffer.from("<html>"));
        const { status, stderr } = await bundle("create", pathOf("out"));
        assert.deepEqual([status, existsSync(pathOf("out"))], [1, false]);
        assert.match(stderr, /cni-plugins\S+ has sha256 \w+, expected/);
        served.set(last, intact);
        requests = [];
        assert.equal((await bundle("create", pathOf("out"))).status, 0);
        assert.deepEqual(requests, [last]);
    });

    it("reports every damaged, missing and unlisted file", async () => {
        await bundle("create", pathOf("out"));
        appendFileSync(pathOf("out/bin/ctr"), "x");
        rmSync(pathOf("out/images/pause.tar"));
        const sums = readFileSync(pathOf("out/SHA256SUMS"), "utf8").replace(/.*bin\/kubeadm\n/, "");
        writeFileSync(pathOf("out/SHA256SUMS"), `${sums}${"0".repeat(64)}  ../outside\n`);
        const { status, stderr } = await bundle("verify", pathOf("out"));
        assert.equal(status, 4);
        for (const problem of [
            /bin\/ctr is damaged/,
            /pause\.tar is missing/,
            /does not list bin\/kubeadm/,
            /line \d+ of SHA256SUMS/,
        ])
            assert.match(stderr, problem);
    });

    it("lists upstream's files and images for a stack whose bundle has no checksum yet", async () => {
        writeStack({ versions: { kubernetes: "v1.36.3" }, artifacts: { source: "bundle", directory: "/opt/bundle" } });
        const { stdout } = await bundle("list");
        assert.match(
            stdout,
            /^file https:\/\/(dl\.k8s\.io\/release\/v1\.36\.3\/bin\/linux\/arm64\/kubelet) \1 [0-9a-f]{64}$/m,
        );
        assert.match(
            stdout,
            /^image ghcr\.io\/flannel-io\/flannel@sha256:[0-9a-f]{64} flannel-io\/flannel:v0\.28\.4$/m,
        );
    });

    it("lists the same data with -o as with --json", async () => {
        writeStack({ versions: { kubernetes: "v1.36.3" } });
        const data = JSON.parse((await bundle("list", "--json")).stdout);
        assert.ok(data.files.length > 0);
        assert.deepEqual(JSON.parse((await bundle("list", "-o", "json")).stdout), data);
        assert.match((await bundle("list", "-o", "yaml")).stdout, /^files:\n/);
    });

    it("refuses an additional image that kubelet would not find under its reference", async () => {
        const images = ["nginx:1.27", "docker.io/nginx:1.27", "ghcr.io/a/b"].map((reference) => ({
            name: "a",
            reference,
        }));
        writeStack({ versions: { kubernetes: "v1.36.3" }, artifacts: { images } });
        assert.match((await bundle("list")).stderr, /3 problems[^]*needs a registry and a tag/);
    });

    it("refuses a version without checksums, and downloads nothing", async () => {
        writeStack({ versions: { kubernetes: "v1.36.99" } });
        const { status, stderr } = await bundle("create", pathOf("out"));
        assert.deepEqual([status, requests], [2, []]);
        assert.match(stderr, /artifacts\.checksums\[.*kubeadm"]: is missing/);
    });
});
