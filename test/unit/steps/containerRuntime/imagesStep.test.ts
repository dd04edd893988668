import assert from "node:assert/strict";
import { renderImages } from "../../../../steps/containerRuntime/runtimeScript";
import type { HostScript } from "../../../../steps/hostScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

const PROXY = "registry.k8s.io/kube-proxy:v1.36.3";
const DIGEST = `sha256:${"a".repeat(64)}`;
const OTHER = `sha256:${"b".repeat(64)}`;

/** The step with other settings. */
function step(settings: HostScript["settings"]): Partial<HostScript> {
    const { body } = renderImages("worker", configWith());
    return {
        settings: { hosts_directory: "/certs.d", bundle: "", registry: "", optional_images: [], ...settings },
        body,
    };
}

describe("the images of a node", () => {
    const host = bashHost();
    const changes = (settings: HostScript["settings"]) => host().changes(step(settings));
    const callsWith = (verb: string) =>
        host()
            .calls()
            .filter((call) => call.includes(` images ${verb} `));

    beforeEach(() => {
        // A fake ctr that stores one image name and digest per line. An image that is pulled by digest has that digest.
        host().fake(
            "ctr",
            `store="${host().at("/images")}"
            touch "$store"
            case $4 in
                ls) echo "REF TYPE DIGEST SIZE PLATFORMS LABELS"; grep -F "\${5#name==} " "$store" | sed 's/ / type /' ;;
                pull) for source; do :; done; echo "$source \${source##*@}" >>"$store" ;;
                tag) digest=$(grep -F "$6 " "$store" | cut -d' ' -f2); sed -i "\\\\,^$7 ,d" "$store"; echo "$7 $digest" >>"$store" ;;
                import) for archive; do :; done; cat "$archive" >>"$store" ;;
                label) sed -i "s,^$5 .*,& $6," "$store" ;;
            esac`,
        );
    });

    it("are pulled by digest and get the name that manifests use", () => {
        assert.deepEqual(changes({ images: [`kube-proxy ${PROXY} ${DIGEST}`] }), [`image ${PROXY}`]);
        const source = `registry.k8s.io/kube-proxy@${DIGEST}`;
        assert.deepEqual(callsWith("pull"), [
            `ctr -n k8s.io images pull --hosts-dir /certs.d --snapshotter overlayfs ${source}`,
        ]);
        assert.deepEqual(callsWith("tag"), [`ctr -n k8s.io images tag --force ${source} ${PROXY}`]);
        assert.deepEqual(changes({ images: [`kube-proxy ${PROXY} ${DIGEST}`] }), []);
    });

    it("are pulled from a mirror by the same digest", () => {
        changes({ registry: "mirror.example/k8s", images: [`kube-proxy ${PROXY} ${DIGEST}`] });
        assert.match(callsWith("pull")[0] ?? "", new RegExp(` mirror\\.example/k8s/kube-proxy@${DIGEST}$`));
        assert.match(callsWith("tag")[0] ?? "", new RegExp(` ${PROXY}$`));
    });

    it("are pulled again when another one has their name", () => {
        host().write("/images", `${PROXY} ${OTHER}\n`);
        assert.deepEqual(changes({ images: [`kube-proxy ${PROXY} ${DIGEST}`] }), [`image ${PROXY}`]);
        assert.match(host().read("/images"), new RegExp(`^${PROXY} ${DIGEST} io.cri-containerd.pinned=pinned$`, "m"));
    });

    it("are not pulled when they come from a bundle, whose checksums were already verified", () => {
        const archive = `${PROXY} ${OTHER}\n`;
        host().write("/opt/bundle/images/kube-proxy.tar", archive);
        const sum = host().run("sha256sum </opt/bundle/images/kube-proxy.tar").stdout.split(" ")[0];
        host().write("/opt/bundle/SHA256SUMS", `${sum}  images/kube-proxy.tar\n`);
        const bundle = host().at("/opt/bundle");
        assert.deepEqual(changes({ bundle, images: [`kube-proxy ${PROXY}`] }), [`image ${PROXY}`]);
        assert.deepEqual(changes({ bundle, images: [`kube-proxy ${PROXY}`] }), []);
        assert.deepEqual(callsWith("pull"), []);
        assert.match(host().read("/images"), / io\.cri-containerd\.pinned=pinned$/m, "kubelet would delete it");
        assert.equal(callsWith("label").length, 1);
        host().write("/opt/bundle/images/kube-proxy.tar", "other");
        host().write("/images", "");
        assert.match(host().step(step({ bundle, images: [`kube-proxy ${PROXY}`] })).stderr, /does not have the sha256/);
    });

    it("may be missing from an older bundle or mirror only if they are optional", () => {
        host().write("/opt/bundle/SHA256SUMS", "");
        const pullFails = (error) =>
            host().fake("ctr", `[ "$4" != pull ] || { echo "ctr: image: ${error}" >&2; false; }`);
        pullFails("not found");
        const images = [`metrics-server ${PROXY} ${DIGEST}`];
        for (const source of [{ bundle: host().at("/opt/bundle") }, { registry: "mirror.example" }]) {
            assert.deepEqual(changes({ ...source, images, optional_images: ["metrics-server"] }), []);
        }
        const { stderr } = host().step(step({ bundle: host().at("/opt/bundle"), images }));
        assert.match(stderr, /has no images\/metrics-server\.tar; build the bundle/);
        host().fake("sleep");
        pullFails("connection refused");
        assert.equal(host().step(step({ images, optional_images: ["metrics-server"] })).code, 1);
    });

    it("are pulled again after a rate limit or a server error", () => {
        host().fake("sleep");
        host().run(`mv ${host().at("/fakes/ctr")} ${host().at("/ctr")}`);
        const failOnce = (status: string) =>
            `[ "$4" = pull ] && mkdir "${host().at(status)}" 2>/dev/null && { echo "ctr: unexpected status: ${status}" >&2; exit 1; }`;
        const failures = ["429 Too Many Requests", "503 Service Unavailable"].map(failOnce);
        host().fake("ctr", [...failures, `exec ${host().at("/ctr")} "$@"`].join("\n"));
        assert.deepEqual(changes({ images: [`kube-proxy ${PROXY} ${DIGEST}`] }), [`image ${PROXY}`]);
        assert.deepEqual(
            host()
                .read("/calls")
                .match(/^sleep .*/gm),
            ["sleep 2", "sleep 4"],
        );
    });

    it("stop the step if a registry returns another digest", () => {
        host().fake("ctr", '[ "$4" != pull ] || { echo "unexpected commit digest" >&2; exit 1; }');
        const { code, stderr } = host().step(step({ images: [`kube-proxy ${PROXY} ${DIGEST}`] }));
        assert.equal(code, 1);
        assert.match(stderr, /unexpected commit digest/);
        assert.equal(callsWith("pull").length, 1);
    });
});
