import assert from "node:assert/strict";
import { parseRegistryPasswords } from "../../../../model/cluster/registries";
import { registryFiles, renderRegistries } from "../../../../steps/containerRuntime/registries";
import { renderHostScript } from "../../../../steps/hostScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

const HOSTS = "/etc/containerd/certs.d";
const KUBELET = "/var/lib/kubelet/config.json";
const CACHE = { host: "harbor.example:8443", username: "robot$pull" };
const HUB = {
    host: "docker.io",
    mirrors: ["https://harbor.example:8443/hub/", "http://cache.example", "http://cache.example/v2/"],
};
const PASSWORDS = { [CACHE.host]: "s3cret" };
const withRegistries = (...registries) => configWith((input) => (input.registries = registries));

describe("the registries of a node", () => {
    const host = bashHost();
    const apply = (config) => host().changes(renderRegistries(config), registryFiles(config, PASSWORDS));

    it("send a password only to its own host, and keep it out of the script", () => {
        const config = withRegistries(CACHE, HUB);
        apply(config);
        const basic = Buffer.from("robot$pull:s3cret").toString("base64");
        const [own, harbor, cache, ...duplicates] = host().read(`${HOSTS}/docker.io/hosts.toml`).split("\n\n");
        assert.deepEqual(duplicates, []);
        assert.match(own, /^server = "https:\/\/registry-1\.docker\.io"$/m);
        assert.ok(harbor.startsWith('[host."https://harbor.example:8443/v2/hub"]\n'));
        assert.deepEqual(
            [own, harbor, cache].map((part) => part.includes(basic)),
            [false, true, false],
        );
        assert.equal(host().mode(`${HOSTS}/docker.io/hosts.toml`), "0600");
        assert.ok(!renderHostScript(renderRegistries(config)).includes(basic));
    });

    it("give kubelet and ctr the passwords that no mirror on another host could ask them for", () => {
        const auth = Buffer.from("robot$pull:s3cret").toString("base64");
        apply(withRegistries(CACHE));
        assert.deepEqual(JSON.parse(host().read(KUBELET)).auths, { [CACHE.host]: { auth } });
        const files = [KUBELET, `${HOSTS}/${CACHE.host}/quorate-login`];
        for (const file of files) assert.equal(host().mode(file), "0600");
        apply(withRegistries({ ...CACHE, mirrors: ["https://cache.example"] }));
        for (const file of files) assert.ok(!host().exists(file), file);
    });

    it("keep the operator's own credentials of kubelet", () => {
        host().write(KUBELET, "{}");
        const config = withRegistries(CACHE);
        const { stderr } = host().step(renderRegistries(config), registryFiles(config, PASSWORDS));
        assert.match(stderr, /config\.json of yours, which is kept/);
        apply(withRegistries(HUB));
        assert.equal(host().read(KUBELET), "{}");
    });

    it("keep an entry that the operator has added to kubelet's file, and save it when that is removed", () => {
        apply(withRegistries(CACHE));
        const edited = host().read(KUBELET).replace('"auths":{', '"auths":{"own.example":{},');
        host().write(KUBELET, edited, 0o600);
        apply(withRegistries(CACHE));
        assert.equal(host().read(KUBELET), edited);
        const config = withRegistries(HUB);
        const { stderr } = host().step(renderRegistries(config), registryFiles(config, PASSWORDS));
        assert.match(stderr, /config\.json was edited by hand .* saved as/);
    });

    it("are removed without the operator's own", () => {
        host().write(`${HOSTS}/own.example/hosts.toml`, 'server = "https://own.example"\n');
        apply(withRegistries(CACHE, HUB));
        assert.deepEqual(apply(withRegistries(CACHE)), [`removed ${HOSTS}/docker.io/hosts.toml`]);
        assert.deepEqual(
            [host().exists(`${HOSTS}/docker.io`), host().exists(`${HOSTS}/own.example/hosts.toml`)],
            [false, true],
        );
    });

    it("are refused next to the operator's own mirrors, with which containerd would not start", () => {
        host().write(
            "/etc/containerd/conf.d/own.toml",
            "[plugins.'io.containerd.cri.v1.images'.registry.mirrors.'docker.io']\n",
        );
        assert.throws(() => apply(withRegistries(CACHE)), /own\.toml configures registries, too/);
        assert.equal(host().exists("/etc/containerd/conf.d/20-registries.toml"), false);
    });

    it("include the mirror of quorate's own images", () => {
        const artifacts = {
            source: "mirror",
            url: "https://files.example",
            imageRegistry: "mirror.example/k8s",
        } as const;
        apply(configWith((input) => (input.artifacts = artifacts)));
        for (const upstream of ["registry.k8s.io", "ghcr.io"])
            assert.match(
                host().read(`${HOSTS}/${upstream}/hosts.toml`),
                /^\[host\."https:\/\/mirror\.example\/v2\/k8s"]$/m,
            );
    });
});

describe("the configuration of registries", () => {
    it("refuses a password for a mirror without TLS, a URL as host, and a second entry", () => {
        const plain = { host: "docker.io", mirrors: ["http://harbor.example:8443"] };
        assert.throws(() => withRegistries(CACHE, plain), /registries\[1]\.mirrors\[0]: .* unencrypted/);
        const port80 = { host: "cache.example:80", username: "u", mirrors: ["http://cache.example:80"] };
        assert.throws(() => withRegistries(port80), /unencrypted/);
        assert.throws(() => withRegistries({ host: "https://docker.io" }), /omit https:\/\//);
        assert.throws(() => withRegistries(HUB, HUB), /docker\.io is already registries\[0]/);
    });

    it("needs a password for each user and no other, and quotes none", () => {
        const { registries = [] } = withRegistries(CACHE);
        assert.deepEqual(parseRegistryPasswords(registries, { [CACHE.host]: "s3cret\n" }), PASSWORDS);
        assert.throws(
            () => parseRegistryPasswords(registries, { "harbor.example": "s3cret" }),
            ({ message }) =>
                /2 problems[^]*pulumi config set .*\["harbor\.example:8443"]/.test(message) &&
                !message.includes("s3cret"),
        );
    });
});
