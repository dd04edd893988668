import assert from "node:assert/strict";
import { clusterWarnings } from "../../../../model/clusterWarnings";
import { registryFiles } from "../../../../steps/containerRuntime/registries";
import { configWith } from "../../model/sampleConfig";

const BASIC = Buffer.from("u:s3cret").toString("base64");
const user = (host) => ({ host, username: "u" });
const configOf = (registries, imageRegistry?) =>
    configWith((input) => {
        input.registries = registries;
        if (imageRegistry) input.artifacts = { source: "mirror", url: "https://files.example", imageRegistry };
    });

/** The sections of a registry's `hosts.toml`: the registry itself, its mirrors, and the registry without its password. */
function sections(host, registries, imageRegistry?): string[] {
    const passwords = Object.fromEntries(registries.filter((it) => it.username).map((it) => [it.host, "s3cret"]));
    const lines = registryFiles(configOf(registries, imageRegistry), passwords).split("\n");
    const [, content] = lines.find((line) => line.startsWith(`${host}/hosts.toml `))?.split(" ") ?? [];
    return content === undefined ? [] : Buffer.from(content, "base64").toString().split("\n\n");
}
const authenticated = (parts: string[]) => parts.map((part) => part.includes(BASIC));

describe("other spellings of a registry", () => {
    it("index.docker.io configures docker.io, the name that containerd pulls by", () => {
        const index = { ...user("index.docker.io"), mirrors: ["https://cache.example"] };
        assert.deepEqual(authenticated(sections("docker.io", [index])), [true, false, false]);
        assert.deepEqual(authenticated(sections("docker.io", [{ host: "docker.io" }, index])), [true, false]);
    });

    for (const [mirror, host, getsPassword] of [
        ["https://cache.example:443", "cache.example", true],
        ["https://cache.example", "cache.example:443", true],
        ["https://Cache.example", "cache.example", true],
        ["https://cache.example:8443", "cache.example", false],
        ["http://cache.example:443", "cache.example", false],
        ["http://cache.example:80", "cache.example", false],
        ["http://Cache.example", "cache.example", false],
    ] as const) {
        it(`the mirror ${mirror} ${getsPassword ? "gets" : "does not get"} the password of ${host}`, () => {
            const registries = [{ host: "quay.io", mirrors: [mirror] }, user(host)];
            assert.deepEqual(authenticated(sections("quay.io", registries)), [false, getsPassword]);
        });
    }

    it("imageRegistry with the default port gets the password, and no other name gets a file", () => {
        assert.deepEqual(authenticated(sections("r.example:443", [user("r.example")], "r.example:443/k8s")), [
            true,
            false,
        ]);
        assert.deepEqual(sections("r.example", [user("r.example:443")]), []);
    });

    for (const [path, api] of [
        ["/artifactory/api/docker/remote/v2", "/artifactory/api/docker/remote/v2"],
        ["/repository/hub/v2/", "/repository/hub/v2"],
        ["/v2/team/v2", "/v2/team/v2"],
        ["/team/v2/hub", "/v2/team/v2/hub"],
        ["/hubv2", "/v2/hubv2"],
    ] as const) {
        it(`a mirror at ${path} has its API at ${api}`, () => {
            const [, mirror] = sections("quay.io", [{ host: "quay.io", mirrors: [`https://m.example${path}`] }]);
            assert.equal(mirror?.split("\n")[0], `[host."https://m.example${api}"]`);
        });
    }

    it("the path of imageRegistry is always a repository prefix", () => {
        assert.match(sections("ghcr.io", [], "r.example/k8s/v2")[1]!, /^\[host\."https:\/\/r\.example\/v2\/k8s\/v2"]/);
    });

    it("get a warning where Docker Hub's images do not use the entry", () => {
        const paths = (...registries) => clusterWarnings(configOf(registries)).map(({ path }) => path);
        assert.deepEqual(paths(user("index.docker.io"), user("registry-1.docker.io")), ["registries[1].host"]);
        assert.deepEqual(paths(user("docker.io"), user("index.docker.io")), ["registries[1].host"]);
    });
});
