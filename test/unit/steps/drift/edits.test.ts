import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import { reconcileScript } from "../../../../steps/drift/driftScripts";
import { renderHostScript } from "../../../../steps/hostScript";
import { renderAddons } from "../../../../steps/network/addonsScript";
import { shellQuote } from "../../../../steps/shellQuote";
import { configWith } from "../../model/sampleConfig";
import { type BashHost, bashHost } from "../bashHost";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";
import { fakeKubelet } from "../manifests/fakeControlPlane";

/** Runs a step as sshd does, so that it records its text. */
function up(host: BashHost, script) {
    const text = renderHostScript({ ...script, bringsLibrary: true });
    const result = host.run(`script=${shellQuote(text)}; eval "$script"`);
    assert.equal(result.code, 0, result.stderr);
    return { changed: JSON.parse(result.stdout).changed, warnings: result.stderr };
}

function reconcile(host: BashHost, step: string): string {
    const { code, stdout, stderr } = host.run(reconcileScript([step], []));
    assert.equal(code, 0, stderr);
    assert.deepEqual(stdout.match(/(?<=^saved ).+/gm).sort(), stderr.match(/(?<=saved as )[^,]+/g).sort());
    return stderr;
}

/** The content of the copy that a warning names. */
function saved(host: BashHost, warnings: string): string {
    const [, copy] = /saved as (\S+?)[,;]/.exec(warnings) ?? assert.fail(warnings);
    assert.equal(host.mode("/var/lib/quorate/edits"), "0700");
    // The sandbox's root occurs twice in the path of a file's copy.
    return host.read(copy.replace("/etc/", `${host.at("/etc")}/`));
}

describe("a file that was edited by hand", () => {
    const host = bashHost();
    const FILE = "/etc/app.toml";
    const ORIGINAL = "sandbox = 'registry.k8s.io/pause:3.10'\n";
    const EDITED = `${ORIGINAL}gpu = true\n`;
    const step = (content = ORIGINAL) => ({
        step: "prepare",
        hasBaseline: true,
        files: [{ path: FILE, mode: "0644", content, isVersioned: true }],
        body: "",
    });
    const activate = (pause) => host().write("/var/lib/quorate/release", `pause=${pause}\n`);

    beforeEach(() => {
        activate("3.10");
        up(host(), step());
        host().write(FILE, EDITED);
    });

    it("is kept with a warning, and restarts nothing, while the configuration is unchanged", () => {
        for (const next of [step(), step(ORIGINAL.replace("3.10", "3.11"))]) {
            const { changed, warnings } = up(host(), next);
            assert.deepEqual([changed, host().read(FILE)], [[], EDITED]);
            assert.match(warnings, /warning: \/etc\/app.toml was edited by hand and is kept.*quorate diff/);
        }
    });

    it("is kept after an upgrade has changed a version in it", () => {
        activate("3.11");
        host().write(FILE, EDITED.replace("3.10", "3.11"));
        assert.deepEqual(up(host(), step()).changed, []);
        assert.match(host().read(FILE), /3.11'\ngpu/);
    });

    it("is saved and replaced when the configuration changes that file", () => {
        const { changed, warnings } = up(host(), step("new\n"));
        assert.deepEqual([changed, host().read(FILE), saved(host(), warnings)], [[FILE], "new\n", EDITED]);
        assert.deepEqual(up(host(), step("new\n")), { changed: [], warnings: "" });
    });

    it("is saved and replaced when it lacks a version that has become active without an upgrade", () => {
        activate("3.11");
        assert.equal(saved(host(), up(host(), step()).warnings), EDITED);
        assert.match(host().read(FILE), /3.11/);
    });

    it("is saved and replaced if other files are rendered from it", () => {
        const path = "/etc/haproxy/quorate/haproxy.cfg";
        const input = { ...step(), files: [{ path, mode: "0644", content: ORIGINAL }] };
        up(host(), input);
        host().write(path, EDITED);
        assert.deepEqual([saved(host(), up(host(), input).warnings), host().read(path)], [EDITED, ORIGINAL]);
    });

    it("is saved and reverted by quorate reconcile", () => {
        assert.equal(saved(host(), reconcile(host(), "prepare")), EDITED);
        assert.equal(host().read(FILE), ORIGINAL);
    });

    it("is not confused with an upgrade's change, or with a deleted file", () => {
        host().write(FILE, ORIGINAL.replace("3.10", "3.11"));
        activate("3.12");
        assert.deepEqual(up(host(), step()), { changed: [FILE], warnings: "" });
        rmSync(host().at(FILE));
        assert.deepEqual(up(host(), step()), { changed: [FILE], warnings: "" });
    });

    it("is not confused with the work of a failed step whose change was then reverted", () => {
        host().write(FILE, ORIGINAL);
        assert.equal(host().step({ ...step("wrong\n"), body: "false" }).code, 1);
        assert.deepEqual(up(host(), step()), { changed: [FILE], warnings: "" });
        assert.equal(host().read(FILE), ORIGINAL);
    });

    it("is saved, wherever the step that replaces it is killed @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        const check = () => assert.ok([...host().tree().values()].includes(`0644 ${EDITED}`));
        assertSameStateAfterKills(host(), step("new\n"), { ignore: /^\/var\/lib\/quorate\/edits/, check });
    });
});

describe("a control plane's settings and manifests that were edited by hand", () => {
    const host = bashHost();
    const [SETTINGS, MANIFEST] = ["quorate/cluster.yaml", "manifests/kube-scheduler.yaml"].map(
        (name) => `/etc/kubernetes/${name}`,
    );

    it("are saved and restored by quorate reconcile", () => {
        const files = [{ path: SETTINGS, mode: "0600", content: "declared\n" }];
        host().write("/etc/kubernetes/quorate/applied", "hash\n");
        up(host(), {
            step: "found",
            hasBaseline: true,
            files,
            body: "declares manifests hash",
        });
        const components = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"];
        for (const name of components) host().write(`/etc/kubernetes/manifests/${name}.yaml`, "declared\n");
        for (const path of [SETTINGS, MANIFEST]) host().write(path, "edited\n");
        host().fake(
            "kubeadm",
            `for name in ${components.join(" ")}; do cp "\${!#}" "$KUBEADM_INIT_DRYRUN_DIR/$name.yaml"; done`,
        );
        fakeKubelet(host());
        host().fake("curl");
        const { code, stdout, stderr } = host().run(reconcileScript(["found"], []));
        assert.equal(code, 0, stderr);
        assert.deepEqual(
            [SETTINGS, MANIFEST].map((path) => host().read(path)),
            ["declared\n", "declared\n"],
        );
        const copies = stdout.match(/(?<=^saved ).+/gm).map((copy) => saved(host(), `saved as ${copy},`));
        assert.deepEqual(copies, ["edited\n", "edited\n"]);
    });
});

describe("an add-on that was edited by hand @slow", () => {
    const host = bashHost();
    const COREFILE = "/cluster/v1.ConfigMap.kube-system.coredns";
    const DEPLOYMENT = "/cluster/v1.Deployment.kube-system.coredns";
    const addons = (edit = (_input) => undefined) => renderAddons(configWith(edit));
    const edit = (object, from, to) => host().write(object, host().read(object).replace(from, to));
    const replicas = () => parseAllDocuments(host().read(DEPLOYMENT))[0].toJS().spec.replicas;

    /** A kubectl that keeps each object as a file. */
    beforeEach(() => {
        host().fake("ctr", "echo image");
        host().fake(
            "kubectl",
            `cluster=${host().at("/cluster")} given=${host().at("/given")} status=0
            [[ $* != *custom-columns* && $1 != delete ]] || exit 0
            rm -rf $given; mkdir -p $cluster $given; cd $given
            awk '/^---$/ { n++; next } { print > sprintf("%03d", n) }' "\${!#}"
            for file in *; do
                name=v1.$(sed -n 's/^kind: //p' $file).kube-system.$(sed -n 's/^  name: //p' $file | head -n 1)
                case $1 in
                    apply) cp $file $cluster/$name ;;
                    get) cat $cluster/$name ;;
                    diff) cmp -s $file $cluster/$name || { echo "diff -u -N LIVE/$name MERGED/$name"; diff -u -N $cluster/$name $file; status=1; } ;;
                esac
            done
            exit $status`,
        );
        host().write("/var/lib/quorate/release", "coredns=1.14.6\n");
        assert.equal(up(host(), addons()).warnings, "");
        edit(COREFILE, ".:53 {", "corp:53 { forward . 10.0.0.2 }\n    .:53 {");
        edit(DEPLOYMENT, "replicas: 2", "replicas: 5");
    });

    it("is kept when a release is staged, while a deleted object is recreated", () => {
        rmSync(host().at("/cluster/v1.Service.kube-system.kube-dns"));
        const staging = addons((input) => (input.versions = { ...input.versions, coredns: "1.13.1" }));
        const { warnings } = up(host(), staging);
        assert.match(warnings, /ConfigMap\/coredns was edited by hand and is kept[^]*Deployment\/coredns was edited/);
        assert.match(host().read(COREFILE), /corp:53/);
        assert.equal(replicas(), 5);
        assert.ok(host().exists("/cluster/v1.Service.kube-system.kube-dns"));
    });

    it("is saved and replaced when the configuration changes that object, and no other is", () => {
        const { warnings } = up(
            host(),
            addons((input) => (input.network = { ...input.network, domain: "other.local" })),
        );
        assert.match(saved(host(), warnings), /corp:53/);
        assert.doesNotMatch(host().read(COREFILE), /corp:53/);
        assert.equal(replicas(), 5);
    });

    it("is replaced with a message that names the key which would keep it", () => {
        const { warnings } = up(
            host(),
            addons((input) => (input.dns = { replicas: 3, hosts: [{ ip: "10.0.0.9", hostnames: ["nas"] }] })),
        );
        assert.match(warnings, /ConfigMap\/coredns.*dns\.forwardZones[^]*Deployment\/coredns.*dns\.replicas/);
    });

    it("is not confused with an interrupted change that was then reverted", () => {
        reconcile(host(), "addons");
        const changed = addons((input) => (input.network = { ...input.network, domain: "other.local" }));
        const body = changed.body.replace('declares objects "$1"', "exit 1");
        assert.equal(host().step({ ...changed, body }).code, 1);
        assert.match(host().read(COREFILE), /other.local/);
        up(host(), addons());
        assert.doesNotMatch(host().read(COREFILE), /other.local/);
    });

    it("is saved and replaced by a control plane that has not applied the add-ons before", () => {
        rmSync(host().at("/etc/kubernetes/quorate"), { recursive: true });
        assert.match(saved(host(), up(host(), addons()).warnings), /corp:53/);
        assert.equal(replicas(), 2);
    });

    it("is saved and reverted by quorate reconcile", () => {
        assert.match(saved(host(), reconcile(host(), "addons")), /corp:53/);
        assert.deepEqual([replicas(), up(host(), addons()).warnings], [2, ""]);
    });
});
