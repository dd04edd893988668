import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:https";
import { promisify } from "node:util";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { architecture } from "../../lab/artifacts/versions";
import { Progress } from "../../lab/progress";
import { registryFiles, renderRegistries } from "../../steps/containerRuntime/registries";
import { renderImages, renderRuntime } from "../../steps/containerRuntime/runtimeScript";
import { renderHostScript } from "../../steps/hostScript";
import { freePort } from "../contract/steps/freePort";
import { testCa } from "../fakes/testCertificates";
import { missingForLab } from "../runner/steps";
import { configWith } from "../unit/model/sampleConfig";
import { BashHost } from "../unit/steps/bashHost";
import { withoutPacketFilter } from "../unit/steps/packetFilter/withoutPacketFilter";

const PASSWORD = 'p@ss: w"ord$1';
const BASIC = `Basic ${Buffer.from(`puller:${PASSWORD}`).toString("base64")}`;
const digestOf = (text: string) => `sha256:${createHash("sha256").update(text).digest("hex")}`;
const CONFIG = JSON.stringify({ architecture, os: "linux", rootfs: { type: "layers", diff_ids: [] } });
const MANIFEST_TYPE = "application/vnd.oci.image.manifest.v1+json";
const MANIFEST = JSON.stringify({
    schemaVersion: 2,
    mediaType: MANIFEST_TYPE,
    config: { mediaType: "application/vnd.oci.image.config.v1+json", digest: digestOf(CONFIG), size: CONFIG.length },
    layers: [],
});

/** Keeps containerd within the host's directory. */
const SANDBOX = `version = 3
root = "/var/lib/containerd"
state = "/run/containerd"
grpc.address = "/run/containerd/containerd.sock"
ttrpc.address = "/run/containerd/containerd.sock.ttrpc"
plugins.'io.containerd.nri.v1.nri'.disable = true
plugins.'io.containerd.internal.v1.opt'.path = "/opt/containerd"
`;

describe("a real containerd", function () {
    this.timeout(120_000);
    let host: BashHost;

    function runtime(containerd?) {
        const config = configWith((input) => (input.containerd = containerd));
        const script = withoutPacketFilter(renderRuntime("worker", config));
        return { ...script, prelude: script.prelude?.replace("holds_within 60", "holds_within 3") };
    }

    before(async function () {
        if (missingForLab() !== undefined) this.skip();
        this.timeout(20 * 60_000);
        const artifact = clusterArtifacts.find(({ name }) => name === "containerd");
        const directory = await ensureArtifact(artifact, new Progress());
        host = new BashHost();
        const [socket, pid, journal] = ["/run/containerd/containerd.sock", "/pid", "/journal"].map((p) => host.at(p));
        host.write("/etc/containerd/conf.d/00-sandbox.toml", host.moved(SANDBOX));
        host.fake("containerd", `exec ${directory}/containerd "$@"`);
        host.fake("ctr", `exec ${directory}/ctr --address ${socket} "$@"`);
        host.fake("journalctl", `cat ${journal}`);
        host.fake(
            "systemctl",
            `[[ $* == *containerd.service ]] || exit 0
            case $1 in is-active) [ -e ${pid} ]; exit ;; restart | stop) ;; *) exit 0 ;; esac
            if [ -e ${pid} ]; then kill "$(<${pid})"; flock ${pid}.lock true; fi
            [ "$1" = restart ] || exit 0
            exec 9>${pid}.lock; flock 9
            containerd --config ${host.at("/etc/containerd/config.toml")} >${journal} 2>&1 3>&- 4>&- 200>&- &
            echo $! >${pid}
            until grep -q 'successfully booted' ${journal}; do kill -0 $! || exit 1; sleep 0.1; done`,
        );
        host.changes(runtime());
    });

    after(() => {
        host?.run("systemctl stop containerd.service");
        host?.remove();
    });

    it("merges runtimes and drop-ins with quorate's settings and those of other software", () => {
        const table = "[plugins.'io.containerd.cri.v1.runtime'";
        const other = `version = 3\n${table}.containerd.runtimes.other]\nruntime_type = "io.containerd.runc.v2"\n`;
        host.write("/etc/containerd/conf.d/99-other.toml", other);
        const runtimes = { gpu: { pod_annotations: ['a"\\\n\x7f'], options: { BinaryName: "/bin/gpu" } } };
        host.changes(runtime({ runtimes, dropIns: { logs: `${table}]\nmax_container_log_line_size = 777` } }));
        const { stdout } = host.run("containerd --config /etc/containerd/config.toml config dump");
        assert.match(stdout, /runtimes\.gpu\.options]\s+BinaryName = '\/bin\/gpu'\s+SystemdCgroup = /);
        for (const part of [/runtimes\.other]/, /runtimes\.runc]/, /line_size = 777/]) assert.match(stdout, part);
    });

    it("is rolled back with its own message", () => {
        host.changes(runtime());
        assert.match(host.step(runtime({ dropIns: { a: "[" } })).stderr, /not restarted[^]*failed to unmarshal TOML/);
        assert.match(host.step(runtime({ defaultRuntime: "absent" })).stderr, /was rolled back.*default_runtime_name/);
        assert.deepEqual(host.changes(runtime()), []);
    });

    it("pulls from a registry that rejects an unsolicited Basic authorization header", async () => {
        const ca = testCa();
        const registry = `127.0.0.1:${await freePort()}`;
        const unrequested = [];
        const server = createServer(ca.issue("127.0.0.1", new Date(Date.now() + 3_600_000)), (request, reply) => {
            const { url = "", headers } = request;
            if (url.startsWith("/token")) {
                if (request.method === "POST") return reply.writeHead(404).end();
                return headers.authorization === BASIC ? reply.end('{"token":"t"}') : reply.writeHead(401).end();
            }
            if (headers.authorization?.startsWith("Basic")) return (unrequested.push(url), reply.writeHead(403).end());
            if (headers.authorization !== "Bearer t")
                return reply.writeHead(401, { "www-authenticate": `Bearer realm="https://${registry}/token"` }).end();
            const body = url.includes("/manifests/") ? MANIFEST : CONFIG;
            reply.writeHead(200, { "content-type": MANIFEST_TYPE, "content-length": body.length }).end(body);
        });
        await once(server.listen(Number(registry.split(":")[1]), "127.0.0.1"), "listening");
        try {
            const registries = [{ host: registry, username: "puller", ca: ca.pem }];
            const config = configWith((input) => (input.registries = registries));
            const files = registryFiles(config, { [registry]: PASSWORD }).replace(/(?<= ).*/g, (content) =>
                Buffer.from(host.moved(Buffer.from(content, "base64").toString())).toString("base64"),
            );
            host.changes(renderRegistries(config), files);
            const step = renderImages("worker", config);
            const images = [`app ${registry}/app:1 ${digestOf(MANIFEST)}`];
            const settings = { ...step.settings, bundle: "", registry: "", images };
            // Not synchronously: the registry runs in this process.
            const script = host.moved(renderHostScript({ ...step, settings, bringsLibrary: true }));
            const env = { PATH: `${host.at("/fakes")}:${process.env["PATH"]}` };
            const { stdout } = await promisify(execFile)("bash", ["--norc", "-c", script], { env });
            assert.deepEqual([JSON.parse(stdout).changed, unrequested], [[`image ${registry}/app:1`], []]);
            for (const file of ["/calls", "/journal", "/var/log/quorate/images.log"])
                assert.ok(!host.read(file).includes(PASSWORD), file);
        } finally {
            server.close().closeAllConnections();
        }
    });
});
