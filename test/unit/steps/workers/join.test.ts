import assert from "node:assert/strict";
import { renderWorkerJoin } from "../../../../steps/workers/joinScript";
import { renderJoinToken, renderWithdrawTokens } from "../../../../steps/workers/joinTokenScripts";
import { populatedPools } from "../../../../steps/workers/pools";
import { configWith } from "../../model/sampleConfig";
import { type BashHost, bashHost } from "../bashHost";
import { fakeCluster, nodesOf } from "../fakeCluster";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";

const config = configWith();
const [pool] = populatedPools(config);
const [w1] = pool?.hosts ?? [];
assert.ok(pool && w1);
const script = renderWorkerJoin(config, w1, pool.pool);

const TOKEN = "abcdef.0123456789abcdef";
const SECRET = `token ${TOKEN}\nauthority ${Buffer.from("ca\n").toString("base64")}\n`;
const filesWithToken = (host: BashHost) => host.run(`grep -rl ${TOKEN} /etc/ /var/ /run/ || true`).stdout;

/** Fakes an API that returns these responses for the node w1, each a status and a body. The last response repeats. */
function fakeNodeResponses(host: BashHost, ...answers: readonly string[]): void {
    host.write("/answers", answers.join("\n"));
    host.fake(
        "curl",
        `case "$*" in */api/v1/nodes/w1*)
            read -r status body <"${host.at("/answers")}" || :
            printf '%s' "$body"
            case "$*" in *http_code*) printf '\\n%s' "$status" ;; esac
            [ "$(wc -l <"${host.at("/answers")}")" = 0 ] || sed -i 1d "${host.at("/answers")}" ;;
        esac`,
    );
}
const READY = '200 {"kind":"Node","status":{"conditions":[{"type":"Ready","status":"True"}]}}';
const GONE = '200 {"kind":"Node","status":{"conditions":[{"type":"Ready","status":"Unknown"}]}}';
const NONE = '404 {"kind":"Status","code":404}';

describe("joining a worker @slow", () => {
    const host = bashHost();
    beforeEach(() => {
        fakeCluster(host(), {});
        fakeNodeResponses(host(), NONE);
    });
    const join = (secret = SECRET) => host().step({ ...script, bringsLibrary: true }, secret);

    it("passes the token to kubeadm and leaves none behind", () => {
        const seen = host().at("/run/seen");
        host().fake("kubeadm", `cat "$3" "\${3%/*}/discovery.conf" >"${seen}"`);
        assert.match(join().stdout, /"worker joined"/);
        assert.match(host().read("/run/seen"), /tlsBootstrapToken: "abcdef\.0123456789abcdef/);
        assert.match(host().read("/run/seen"), /kubeConfigPath: \/run\/quorate-private\/discovery\.conf/);
        assert.match(host().read("/run/seen"), /server: "https:\/\/10\.89\.0\.10:6443"/);
        host().run(`rm ${seen}`);
        assert.equal(filesWithToken(host()), "");
    });

    it("leaves no token behind when kubeadm fails either", () => {
        host().fake("kubeadm", "exit 1");
        assert.notEqual(join().code, 0);
        assert.equal(filesWithToken(host()), "");
    });

    it("removes the token that an interrupted join left for kubelet", () => {
        host().write("/etc/kubernetes/kubelet.conf", "");
        host().write("/etc/kubernetes/bootstrap-kubelet.conf", `token: ${TOKEN}\n`);
        assert.equal(join("token none\n").code, 0);
        assert.equal(filesWithToken(host()), "");
    });

    it("does not happen again on a node", () => {
        host().write("/etc/kubernetes/kubelet.conf", "");
        assert.equal(join().stdout, '{"changed":[]}\n'.replace("[]", '["/etc/kubernetes/quorate/join.yaml"]'));
        assert.ok(
            !host()
                .calls()
                .some((call) => call.startsWith("kubeadm ")),
        );
    });

    it("shows the token to no other process: curl reads it from a file descriptor", () => {
        join();
        assert.ok(host().calls().length > 0);
        for (const call of host().calls()) assert.ok(!call.includes(TOKEN), call);
    });

    it("waits until the node of an earlier installation is not Ready any more, which kubeadm refuses", () => {
        host().write("/cluster/nodes", "w1|10.89.0.31|false\n");
        fakeNodeResponses(host(), READY, READY, GONE);
        const { code, stderr } = join();
        assert.equal(code, 0, stderr);
        assert.equal(host().read("/answers"), GONE);
        assert.deepEqual(nodesOf(host()), ["w1"]);
    });

    it("refuses the name of a live machine", () => {
        fakeNodeResponses(host(), READY);
        const quickStep = { ...script, body: script.body.replace("wait_for 120", "wait_for 1") };
        const { code, stderr } = host().step({ ...quickStep, bringsLibrary: true }, SECRET);
        assert.equal(code, 1);
        assert.match(stderr, /node w1 is Ready; if it stays so, another machine of this name is in the cluster/);
    });

    it("waits while the API cannot report whether the name is free", () => {
        const untold = [403, 429, 500, 503].map((code) => `${code} {"kind":"Status","code":${code}}`);
        fakeNodeResponses(host(), ...untold, READY, NONE);
        const { code, stderr } = join();
        assert.equal(code, 0, stderr);
        assert.equal(host().read("/answers"), NONE);
    });

    it("reports the API's response if it never can", () => {
        fakeNodeResponses(host(), '403 {"kind":"Status"}');
        const quickStep = { ...script, body: script.body.replace("wait_for 120", "wait_for 1") };
        const { code, stderr } = host().step({ ...quickStep, bringsLibrary: true }, SECRET);
        assert.equal(code, 1);
        assert.match(stderr, /timed out waiting for the name of this host to be free; last seen: .*HTTP 403.*"Status"/);
    });

    it("gives advice when its token has expired", () => {
        const refused = "curl: (22) The requested URL returned error: 401";
        host().fake("curl", `case "$*" in */kubelet-config*) echo "${refused}" >&2; exit 22 ;; esac`);
        const quickStep = { ...script, body: script.body.replaceAll("wait_for 60", "wait_for 1") };
        const { code, stderr } = host().step({ ...quickStep, bringsLibrary: true }, SECRET);
        assert.equal(code, 1);
        assert.match(stderr, /last seen: .* error: 401; the token has expired, .* run pulumi up again/);
    });

    it("reports a missing token", () => {
        assert.match(join("token none\nauthority Y2E=\n").stderr, /no token came with this step; run pulumi up again/);
    });

    it("reaches the same end state when it is killed @simulation", function () {
        this.timeout(KILL_TIMEOUT_MS);
        assertSameStateAfterKills(host(), script, { stdin: SECRET });
    });
});

describe("the tokens of workers", () => {
    const host = bashHost();
    const step = (text: ReturnType<typeof renderJoinToken>) => host().step({ ...text, bringsLibrary: true });
    const encoded = (text: string) => Buffer.from(text).toString("base64");
    beforeEach(() => {
        fakeCluster(host(), {});
        host().write("/etc/kubernetes/pki/ca.crt", "ca");
    });

    it("are created only for a run in which workers join, and come with the control plane's current CA", () => {
        assert.equal(step(renderJoinToken("1")).stdout, "token abc001.0123456789abcdef\nauthority Y2E=\n");
        assert.equal(step(renderJoinToken("2")).stdout, "token abc002.0123456789abcdef\nauthority Y2E=\n");
        assert.equal(step(renderJoinToken("")).stdout, "token none\nauthority Y2E=\n");
        assert.equal(host().calls().length, 2);
        assert.equal(host().run("grep -rl 0123456789abcdef /etc/ /var/ /run/ || true").stdout, "");
    });

    it("live for two hours, so those of a failed up stay until then, or until workers join", () => {
        step(renderJoinToken("1"));
        assert.match(host().calls()[0] ?? "", / --ttl 2h --description quorate: workers joining by pulumi up$/);
    });

    it("are deleted once the workers have joined, and no others with them", () => {
        const listed = [
            `bootstrap-token-aaaaaa ${encoded("quorate: workers joining by pulumi up")}`,
            `bootstrap-token-bbbbbb ${encoded("somebody's own")}`,
            "bootstrap-token-cccccc ",
        ];
        host().fake(
            "kubectl",
            `case "$*" in *" get "*) printf '%s\\n' ${listed.map((line) => `"${line}"`).join(" ")} ;; esac`,
        );
        assert.equal(step(renderWithdrawTokens("1")).code, 0);
        const deleted = host()
            .calls()
            .filter((call) => call.includes(" delete "));
        assert.equal(deleted.length, 1);
        assert.match(deleted[0] ?? "", /delete secret bootstrap-token-aaaaaa /);
    });

    it("are not requested if no worker joins", () => {
        host().fake("kubectl");
        assert.equal(step(renderWithdrawTokens("")).code, 0);
        assert.deepEqual(host().calls(), []);
    });
});
