import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { parseComparison } from "../../../../maintenance/adapters/host/driftControl";
import { clusterInventory } from "../../../../steps/cluster/inventory";
import { renderBootstrap, renderMember } from "../../../../steps/controlPlane/controlPlaneScripts";
import { COMPARE, reconcileScript } from "../../../../steps/drift/driftScripts";
import { renderHostScript } from "../../../../steps/hostScript";
import { WRITE_MANIFESTS } from "../../../../steps/manifests/manifestScripts";
import { setEtcdServersScript } from "../../../../steps/recover/recoverScripts";
import * as release from "../../../../steps/release/releaseScripts";
import { BashHost } from "../bashHost";
import { KILL_TIMEOUT_MS, reboot } from "../killedAtEachLine";
import { configOf, installStep, NEW, OLD, releaseOf, withoutSync } from "../release/releaseHost";
import { stepFiles } from "../stepFiles";
import { fakeKubelet, MANIFESTS, running } from "./fakeControlPlane";

const SERVER = `${MANIFESTS}/kube-apiserver.yaml`;
const STATE = "/var/lib/quorate/manifests";
const urls = (...members) => members.map((member) => `https://10.89.0.4${member}:2379`);
const [ALL, SURVIVOR] = [urls(1, 2, 3), urls(2)];

const configWithAuditDays = (days: number) =>
    configOf(NEW, (input) => {
        input.etcd = { topology: "external" };
        input.apiServer = { auditLogMaxAgeDays: days };
        input.hosts.push(
            ...[1, 2, 3].map((n) => ({ ...input.hosts[2], name: `e${n}`, address: `10.89.0.4${n}`, role: "etcd" })),
        );
    });
const [BEFORE, AFTER] = [configWithAuditDays(30), configWithAuditDays(7)];
const inventory = clusterInventory(BEFORE, "sha256:0a");
const cp1 = inventory.hosts.find(({ name }) => name === "cp1");
const change = { runId: "run-1", from: releaseOf(OLD), to: releaseOf(NEW), restarts: ["control-plane"] };

const up = (config) =>
    [renderBootstrap, renderMember].map((render) =>
        renderHostScript({ ...render(config, config.hosts[2]), bringsLibrary: true }),
    );
const PREPARE = release.prepareScript(inventory, cp1, change);
const ACTIVATE = release.activateScript(inventory, cp1, change);
const ABORT = release.rollBackScript(change.runId, []);
const RECOVER = setEtcdServersScript(SURVIVOR);
const RECONCILE = reconcileScript(["found"], []);

const manifest = ({ days = 30, version = "v1.35.8", servers = ALL } = {}) =>
    `  name: kube-apiserver\n    - --audit-log-maxage=${days}\n    - --etcd-servers=${servers}\n    image: kube-apiserver:${version}\n`;
const EDIT = "    - --by-hand=1\n";

const KUBEADM = `#!/bin/bash
[ "$1 $2 $3" = "init phase control-plane" ] || exit 0
cd "$KUBEADM_INIT_DRYRUN_DIR" || exit
for pod in kube-apiserver kube-controller-manager kube-scheduler; do
    awk -v pod=$pod '
        /^kubernetesVersion:/ { version = $2 }
        last ~ /audit-log-maxage/ { days = $2; gsub(/"/, "", days) }
        /:2379$/ { servers = servers (servers ? "," : "") $2 }
        { last = $0 }
        END {
            print "  name: " pod
            if (pod == "kube-apiserver") print "    - --audit-log-maxage=" days "\\n    - --etcd-servers=" servers
            print "    image: " pod ":" version
        }' "\${!#}" >$pod.yaml
done
cat "$(sed -n 's/^  directory: //p' "\${!#}")"/own.patch >>kube-apiserver.yaml 2>/dev/null || :
`;

describe("the manifests of a control plane with external etcd @simulation", function () {
    this.timeout(KILL_TIMEOUT_MS);
    let host: BashHost;
    let restore: () => void;
    const run = (...texts) =>
        texts
            .map((text) => {
                const { code, stdout, stderr } = host.run(text);
                assert.equal(code, 0, `${text.split("\n")[0]}: ${stderr}`);
                return stdout + stderr;
            })
            .join("");
    const members = (...list) =>
        host.fake("etcdctl", list.map((url) => `echo "1d, started, e, https://peer, ${url}, false"`).join("\n"));
    const drift = () => parseComparison("cp1", host.run(COMPARE).stdout).drift.map(({ name }) => name);
    const edit = () => host.write(SERVER, host.read(SERVER) + EDIT, 0o600);
    /** Resets the host to the state that an earlier quorate version left, without recorded inputs. */
    const forgetInputs = () => rmSync(host.at(STATE), { recursive: true });

    before(function () {
        if (process.platform !== "linux") this.skip();
        host = new BashHost();
        withoutSync(host);
        host.changes(installStep(host, OLD, { files: { "bin/kubeadm": KUBEADM } }));
        host.write("/fakes/kubeadm", KUBEADM, 0o755);
        host.write("/etc/kubernetes/quorate/founding", "e1=x");
        for (const name of ["ca", "healthcheck-client"]) host.write(`/etc/kubernetes/pki/etcd/${name}.crt`, "");
        for (const name of ["systemctl", "curl", "openssl"]) host.fake(name);
        host.fake("ctr", "echo present");
        fakeKubelet(host);
        members(...ALL);
        run(...up(BEFORE));
        for (const file of ["quorate/formed", "kubelet.conf"]) host.write(`/etc/kubernetes/${file}`, "");
        host.changes(installStep(host, NEW, { files: { "bin/kubeadm": KUBEADM } }));
        rmSync(host.at("/opt/bundle"), { recursive: true });
        fakeKubelet(host);
        assert.equal(host.read(SERVER), manifest());
        restore = host.save();
    });
    afterEach(() => restore());
    after(() => host?.remove());

    it("have one writer", () => {
        const writes =
            /init phase control-plane|control-plane all|manifests\/kube-\S+ *$|(mv|cp|>) .*manifests\/(kube-|\$)/m;
        const code = (text) => text.replace(/^\s*#.*/gm, "");
        const writers = stepFiles(".sh").filter(
            ({ name, text }) => !name.endsWith("watchdog.sh") && writes.test(code(text)),
        );
        // The first renders only into a temporary directory, on clusters that quorate has not created.
        const expected = ["kubeadmUpgrade/render.sh", "manifests/render.sh", "manifests/write.sh"];
        assert.deepEqual(writers.map(({ name }) => name).sort(), expected);
    });

    it("keep a flag that pulumi up changes while an upgrade is stopped, when it is resumed", () => {
        run(PREPARE, ...up(AFTER), ACTIVATE);
        assert.equal(host.read(SERVER), manifest({ days: 7, version: "v1.36.3" }));
    });

    it("keep it when the upgrade is aborted", () => {
        run(PREPARE, ACTIVATE, ...up(AFTER), ABORT);
        assert.equal(host.read(SERVER), manifest({ days: 7 }));
    });

    it("get no settings from an upgrade that pulumi up has not tried on this host", () => {
        run(up(AFTER)[0], PREPARE, ACTIVATE);
        assert.equal(host.read(SERVER), manifest({ version: "v1.36.3" }));
    });

    for (const [name, prepare] of Object.entries({ "": () => undefined, " of an earlier quorate": forgetInputs })) {
        it(`never regain the lost members when an upgrade is aborted after a recovery, on a host${name}`, () => {
            prepare();
            run(PREPARE, ACTIVATE, RECOVER, ABORT);
            assert.equal(host.read(SERVER), manifest({ servers: SURVIVOR }));
            assert.deepEqual(drift(), []);
        });

        it(`keep an edit while their inputs stay the same, on a host${name}`, () => {
            prepare();
            edit();
            run(...up(BEFORE));
            assert.equal(host.read(SERVER), manifest() + EDIT);
            assert.deepEqual(drift(), [SERVER]);
            run(RECOVER);
            assert.equal(host.read(SERVER), manifest({ servers: SURVIVOR }) + EDIT);
        });

        for (const [command, scripts] of Object.entries({
            up: up(AFTER),
            upgrade: [PREPARE, ACTIVATE],
            reconcile: [RECONCILE],
        }))
            it(`have an edit saved and named by ${command}, on a host${name}`, () => {
                prepare();
                edit();
                const output = run(...scripts);
                const [, saved] =
                    /kube-apiserver\.yaml .*edited by hand.* saved as (\/var\/lib\/quorate\/edits\/\w+)/.exec(output) ??
                    assert.fail(output);
                assert.equal(host.read(`${saved}${host.at(SERVER)}`), manifest() + EDIT);
                assert.doesNotMatch(host.read(SERVER), /by-hand/);
                assert.deepEqual(drift(), []);
            });

        it(`get an edit back when the upgrade is aborted, on a host${name}`, () => {
            prepare();
            edit();
            run(PREPARE, ACTIVATE, ABORT);
            assert.equal(host.read(SERVER), manifest() + EDIT);
        });
    }

    it("get the user's own patch, and lose it in a rollback", () => {
        host.write("/etc/kubernetes/patches/own.patch", EDIT);
        run(PREPARE, ACTIVATE);
        assert.equal(host.read(SERVER), manifest({ version: "v1.36.3" }) + EDIT);
        run(ABORT);
        assert.equal(host.read(SERVER), manifest());
    });

    it("are changed without a warning if they have not been edited", () => {
        assert.doesNotMatch(run(...up(AFTER), PREPARE, ACTIVATE, ABORT, RECOVER, RECONCILE), /warning/);
    });

    it("keep the endpoints to which an earlier quorate's recovery has limited them", () => {
        forgetInputs();
        rmSync(host.at("/etc/kubernetes/quorate/applied"));
        host.write(SERVER, manifest({ servers: SURVIVOR }), 0o600);
        members(...SURVIVOR);
        run(PREPARE, ACTIVATE, ...up(AFTER), RECONCILE);
        assert.equal(host.read(SERVER), manifest({ days: 7, version: "v1.36.3", servers: SURVIVOR }));
    });

    it("regain an etcd host in pulumi up only when it is a member of the recovered cluster", () => {
        members(...urls(2, 3));
        assert.match(run(RECOVER, ...up(AFTER)), /only 2 of 3 etcd hosts.*quorate etcd replace/);
        assert.equal(host.read(SERVER), manifest({ days: 7, servers: urls(2, 3) }));
        members(...ALL);
        run(...up(AFTER));
        assert.equal(host.read(SERVER), manifest({ days: 7 }));
        assert.equal(host.exists(`${STATE}/etcd-servers`), false);
    });

    it("stay away from kubelet while a restore holds the API server", () => {
        run(PREPARE, ACTIVATE, `${WRITE_MANIFESTS}\nhold_manifest kube-apiserver`, RECOVER, ABORT);
        assert.equal(host.exists(SERVER), false);
        run(`${WRITE_MANIFESTS}\nrelease_manifest kube-apiserver`);
        assert.equal(host.read(SERVER), manifest({ servers: SURVIVOR }));
    });

    it("reach the process even if a backup copy was next to them", () => {
        host.write(`${SERVER}.bak`, `kind: Pod\nmetadata:\n  namespace: kube-system\n${manifest()}`);
        assert.match(
            run(...up(AFTER)),
            /kube-apiserver\.yaml\.bak defined a static pod a second time, so it is moved to \//,
        );
        assert.equal(running(host, "kube-apiserver"), manifest({ days: 7 }));
    });

    it("are not healthy in an upgrade while the process has other flags", () => {
        host.write("/running/kube-apiserver/cmdline", `--audit-log-maxage=s3cret\0--etcd-servers=${ALL}\0`);
        const { stdout } = host.run(release.showRunningScript(inventory, cp1));
        assert.match(stdout, /^unhealthy kube-apiserver .* another --audit-log-maxage than its manifest has$/m);
    });

    describe("with which the API server crashes after reconcile", () => {
        const logs = "/var/log/pods/kube-system_kube-apiserver-cp1_0a/kube-apiserver";
        const crashUnless = (condition) =>
            host.fake(
                "curl",
                `[[ $* != *:6443/* ]] || ${condition} || { mkdir -p ${host.at(logs)}; cd ${host.at(logs)}; echo 'time stderr F Error: no' >2.log; touch ..; false; }`,
            );
        beforeEach(() => {
            edit();
            host.run("pgrep '^(kube-apiserver) '; pgrep '^(kube-apiserver) '");
        });

        it("are rolled back to the edit with which it served", () => {
            crashUnless(`grep -q by-hand ${host.at("/running/kube-apiserver/manifest")}`);
            const { code, stderr } = host.run(RECONCILE);
            assert.equal(code, 1);
            assert.match(stderr, /the edit was restored.*\nError: no/);
            assert.equal(running(host, "kube-apiserver"), manifest() + EDIT);
        });

        it("stay if it was down before", () => {
            crashUnless("false");
            assert.equal(host.run(RECONCILE).code, 1);
            assert.equal(host.read(SERVER), manifest());
        });
    });

    /** Each command, what it changes of the inputs, and how it is aborted if it can be. */
    const COMMANDS = {
        up: { scripts: up(AFTER), input: { days: 7 }, abort: [up(BEFORE)[0]] },
        upgrade: { scripts: [PREPARE, ACTIVATE], input: { version: "v1.36.3" }, abort: [ABORT] },
        recover: { scripts: [RECOVER], input: { servers: SURVIVOR } },
        reconcile: { scripts: [RECONCILE], input: {} },
    };
    /** Every durable change is a rename. This kills the script after the one with this number, among those that concern the API server. */
    const killedAfter = (count, script) => `export quorate_top=$$
        mv() {
            command mv "$@" || return
            [[ \${!#} =~ (kube-apiserver.yaml|kube-apiserver.yaml.next|settings.tar|etcd-servers|/kubeadm|/release)$ ]] || return 0
            printf . >>${host.at("/renames")}
            [ "$(wc -c <${host.at("/renames")})" != ${count} ] || kill -KILL $quorate_top $$ $BASHPID
        }
        export -f mv
        ${script}`;

    for (const [name, { scripts, input, abort }] of Object.entries(COMMANDS))
        it(`match their inputs when ${name} is killed, another command runs, and it is resumed or aborted`, () => {
            members(...SURVIVOR);
            if (name === "reconcile") edit();
            run(...scripts.slice(0, -1));
            const ready = host.save();
            const kill = (count) => (ready(), host.run(killedAfter(count, scripts.at(-1))), reboot(host));
            kill(0);
            const renames = host.read("/renames").length;
            assert.ok(renames >= 2);
            const others = Object.entries(COMMANDS).filter(([other]) => other !== name);
            const isAll = process.env["QUORATE_KILLS"] === "all";
            for (let count = 1; count <= renames; count++) {
                const turn = isAll || renames < 4 ? others : [others[count % others.length]];
                for (const [other, between] of turn) {
                    kill(count);
                    run(...between.scripts);
                    const stopped = host.save();
                    for (const [ending, own] of [[scripts, input], ...(abort ? [[abort, {}]] : [])]) {
                        const where = `killed after rename ${count}, then ${other}, then ${ending === abort ? "abort" : "resume"}`;
                        stopped();
                        run(...ending);
                        assert.equal(host.read(SERVER), manifest({ ...own, ...between.input }), where);
                        assert.deepEqual(drift(), [], where);
                    }
                }
            }
        });
});
