import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { copyFileSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import path from "node:path";
import { completeVersions } from "../../../steps/artifacts/catalogue";
import type { Component } from "../../../steps/artifacts/downloads";
import { addRelease } from "../../../tools/addRelease";
import { refreshCatalogue } from "../../../tools/refreshCatalogue";

const CATALOGUE = path.resolve(__dirname, "../../../steps/artifacts");
const FILES = ["releases.json", "imageDigests.json"];
const ARCHITECTURES = ["amd64", "arm64"];

const sha256 = (text: string) => createHash("sha256").update(text).digest("hex");
const textsIn = (directory: string) => FILES.map((file) => readFileSync(path.join(directory, file), "utf8"));
const indexOf = (name: string, architectures = ARCHITECTURES) =>
    JSON.stringify({
        name,
        manifests: architectures.map((architecture) => ({ platform: { os: "linux", architecture } })),
    });

describe("npm run catalogue:add @slow", () => {
    const served = new Map<string, string>();
    let mirror: string;
    let directory: string;
    const server = createServer(({ url = "", headers }, response) => {
        if (url === "/token?service=ghcr.io&scope=pull") return response.end('{"token":"anonymous"}');
        if (url.startsWith("/ghcr.io/") && headers.authorization !== "Bearer anonymous") {
            const challenge = `Bearer realm="${mirror}/token",service="ghcr.io",scope="pull"`;
            return response.writeHead(401, { "www-authenticate": challenge }).end();
        }
        return response.writeHead(served.has(url) ? 200 : 404).end(served.get(url));
    });

    const add = (component: Component, version: string) => addRelease(component, version, { directory, mirror });
    const tables = () => textsIn(directory).map((text) => JSON.parse(text));
    const binary = (name: string, architecture: string) =>
        `/dl.k8s.io/release/v1.35.99/bin/linux/${architecture}/${name}.sha256`;
    const image = (name: string) => `/registry.k8s.io/v2/kube-${name}/manifests/v1.35.99`;

    before(async () => {
        await once(server.listen(0, "127.0.0.1"), "listening");
        mirror = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    });
    after(() => server.close().closeAllConnections());

    beforeEach(() => {
        directory = mkdtempSync(path.join(tmpdir(), "quorate-catalogue-"));
        for (const file of FILES) copyFileSync(path.join(CATALOGUE, file), path.join(directory, file));
        served.clear();
        for (const name of ["kubeadm", "kubelet", "kubectl"])
            for (const each of ARCHITECTURES) served.set(binary(name, each), sha256(name + each));
        for (const name of ["apiserver", "controller-manager", "scheduler", "proxy"])
            served.set(image(name), indexOf(name));
    });
    afterEach(() => rmSync(directory, { recursive: true }));

    it("adds a Kubernetes release in version order, and only verifies it the second time", async () => {
        const lines = await add("kubernetes", "1.35.99");
        assert.equal(lines.filter((line) => line.startsWith("added")).length, 10);
        const [checksums, digests] = tables();
        assert.deepEqual(checksums.kubelet["1.35.99"], {
            amd64: sha256("kubeletamd64"),
            arm64: sha256("kubeletarm64"),
        });
        assert.equal(digests["registry.k8s.io/kube-proxy"]["v1.35.99"], `sha256:${sha256(indexOf("proxy"))}`);
        const versions = Object.keys(checksums.kubeadm);
        assert.equal(versions[versions.indexOf("1.36.0") + 1], "1.35.99");
        const others = textsIn(directory).map((text) => text.replace(/ *"v?1\.35\.99": (\{[^}]*\}|".*"),\n/g, ""));
        assert.deepEqual(others, textsIn(CATALOGUE));

        const written = textsIn(directory);
        assert.ok((await add("kubernetes", "v1.35.99")).every((line) => line.startsWith("verified")));
        assert.deepEqual(textsIn(directory), written);
    });

    it("finds a file's checksum in a signed list", async () => {
        const list = ["runc.amd64.asc", "runc.amd64", "runc.arm64"].map((file) => `${sha256(file)}  ${file}`);
        const text = ["-----BEGIN PGP SIGNED MESSAGE-----", "", ...list, "-----BEGIN PGP SIGNATURE-----"].join("\n");
        served.set("/github.com/opencontainers/runc/releases/download/v1.4.99/runc.sha256sum", text);
        await add("runc", "1.4.99");
        assert.deepEqual(tables()[0].runc["1.4.99"], { amd64: sha256("runc.amd64"), arm64: sha256("runc.arm64") });
    });

    it("gets an anonymous token from a registry that requires one", async () => {
        served.set("/ghcr.io/v2/flannel-io/flannel/manifests/v0.28.99", indexOf("flannel"));
        await add("flannel", "0.28.99");
        assert.equal(tables()[1]["ghcr.io/flannel-io/flannel"]["v0.28.99"], `sha256:${sha256(indexOf("flannel"))}`);
    });

    it("writes nothing for an incomplete release, and reports every failure", async () => {
        served.delete(binary("kubeadm", "arm64"));
        served.set(binary("kubelet", "amd64"), "<html>Sign in</html>");
        served.set(image("scheduler"), '{"layers":[]}');
        served.set(image("proxy"), indexOf("proxy", ["amd64"]));
        await assert.rejects(
            add("kubernetes", "1.35.99"),
            /unchanged:\n.*HTTP 404\n.*has 0 checksums for kubelet.*\n.*not a multi-architecture.*\n.*linux on arm64$/,
        );
        assert.deepEqual(textsIn(directory), textsIn(CATALOGUE));
    });

    it("is run for each newer patch release by a refresh, which only then sets the date", async () => {
        const refresh = () => refreshCatalogue({ directory, mirror }, ["flannel"]);
        const publish = (tag) => served.set(`/ghcr.io/v2/flannel-io/flannel/manifests/${tag}`, indexOf(tag));
        const dateFile = path.join(directory, "catalogueDate.json");
        await assert.rejects(refresh(), /the source lacks/);
        completeVersions("flannel").forEach(publish);
        assert.deepEqual([await refresh(), existsSync(dateFile)], [[], false]);

        const next = completeVersions("flannel")[0].replace(/\d+$/, (patch) => String(Number(patch) + 2));
        publish(next);
        await refresh();
        assert.equal(tables()[1]["ghcr.io/flannel-io/flannel"][next], `sha256:${sha256(indexOf(next))}`);
        assert.match(JSON.parse(readFileSync(dateFile, "utf8")).date, /^\d{4}-\d\d-\d\d$/);
    });

    it("never replaces a value", async () => {
        served.set("/registry.k8s.io/v2/pause/manifests/3.10", indexOf("pause"));
        await assert.rejects(add("pause", "3.10"), /pause:3\.10: upstream has sha256:\w+, but the catalogue has/);
        assert.deepEqual(textsIn(directory), textsIn(CATALOGUE));
    });

    it("refuses prereleases, partial versions and versions that quorate refuses", async () => {
        await assert.rejects(add("kubernetes", "v1.38.0-rc.0"), /is not the version of a final release/);
        await assert.rejects(add("kubernetes", "1.37"), /is not the version of a final release/);
        await assert.rejects(add("etcd", "3.5.26"), /older than 3\.6/);
    });
});
