import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { DISCONNECT_KUBELET } from "../../../steps/kubelet/disconnectScripts";
import { needs } from "../../runner/requirements";
import { bashHost } from "../../unit/steps/bashHost";

const INHIBITOR = "kubelet 0 root 1 kubelet shutdown Kubelet needs time to handle node shutdown delay";
const ECHO = 'net.createServer((s) => s.on("error", () => {}).pipe(s)).listen(6443, () => console.log("up"))';

describe("disconnecting a worker's kubelet", () => {
    const host = bashHost();
    before(function () {
        needs(this, "unshare", "nft", "ss", "ip");
    });
    beforeEach(() => {
        host().fake("systemctl", '[ "$1" != show ] || echo "$KUBELET"');
        host().fake("systemd-run", `printf %s "\${@: -1}" >${host().at("/timer")}`);
        host().fake("systemd-inhibit", `echo ${INHIBITOR}`);
        host().fake("busctl", "echo b false");
    });

    /**
     * Runs in a separate network namespace, in which kubelet and kube-proxy each have one connection to the API server.
     */
    function withConnections(address: string, server: string, steps: string): string[] {
        host().write("/kubeconfig", `clusters:\n- cluster:\n    server: ${server}\n`);
        host().write("/disconnect", DISCONNECT_KUBELET);
        const api = `/dev/tcp/${address}/6443`;
        const script = `
            trap '' PIPE
            ip link set lo up
            read -r < <(${process.execPath} -e '${ECHO}')
            exec 3<>${api}
            bash -c 'sleep 60; :' kubelet --kubeconfig=kubeconfig &
            export KUBELET=$!
            exec 4<>${api}
            works() { echo x >&"$1" && read -r -t 5 <&"$1"; }
            show() { echo "$(works 3 && echo kubelet) $(works 4 && echo proxy) $( (exec 5<>${api} && works 5) && echo new)" | xargs; }
            ${steps}`;
        const env = { PATH: `${host().at("/fakes")}:${process.env["PATH"]}` };
        const args = ["-npf", "--mount-proc", "--kill-child", "bash", "--norc", "-c", script];
        return spawnSync("unshare", args, { cwd: host().at("/"), env, encoding: "utf8" })
            .stdout.trim()
            .split("\n");
    }

    for (const [address, server] of [
        ["127.0.0.1", "https://127.0.0.1:6443"],
        ["127.0.0.1", '"https://localhost:6443/"'],
        ["::1", "https://[::1]:6443"],
    ])
        it(`cuts only its connection to ${server}, and refuses new ones until the timer fires`, () => {
            const steps = "show; bash disconnect && bash disconnect; show; sh timer; show";
            assert.deepEqual(withConnections(address, server, steps), ["kubelet proxy new", "proxy", "proxy new"]);
            assert.ok(!host().calls().includes("systemctl stop kubelet"));
        });

    it("lasts for as long as the host is shutting down", () => {
        host().fake("busctl", "echo b true");
        const steps = "bash disconnect; timeout 2 sh timer; show";
        assert.deepEqual(withConnections("127.0.0.1", "https://127.0.0.1:6443", steps), ["proxy"]);
    });

    it("stops a kubelet without graceful node shutdown, after it has set the timer that starts it", () => {
        host().fake("systemd-inhibit");
        assert.equal(host().runWith(["timeout", "grep"], DISCONNECT_KUBELET).code, 0);
        const calls = host().calls();
        assert.match(calls[1], /^systemd-run .*--on-active=60 .*systemctl start kubelet$/);
        assert.equal(calls.at(-1), "systemctl stop kubelet");
    });

    it("leaves a kubelet with graceful node shutdown alone on a host without nft", () => {
        assert.match(host().runWith(["timeout", "grep"], DISCONNECT_KUBELET).stdout, /^unsafe .*install nftables/);
        assert.ok(!host().calls().includes("systemctl stop kubelet"));
    });
});
