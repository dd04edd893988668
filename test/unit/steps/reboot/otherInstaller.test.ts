import assert from "node:assert/strict";
import { unreadyApiServer } from "../../../../maintenance/adapters/host/apiServerOnHost";
import { inventoryHost } from "../../../../maintenance/adapters/ssh/inventoryHost";
import { Duration } from "../../../../model/duration";
import { startApiServerScript } from "../../../../steps/apiServer/apiServerScripts";
import { bootIdScript, rebootObstaclesScript, rebootScript } from "../../../../steps/reboot/rebootScripts";
import { kubeadmInventory } from "../../../fakes/kubeadmCluster";
import { bashRemote } from "../../maintenance/adapters/bashRemote";
import { bashHost } from "../bashHost";

const inventory = kubeadmInventory({ apiPort: 8443, pkiDirectory: "/etc/kubernetes/ssl", etcdUnit: "etcd" });
const cp1 = inventoryHost(inventory, "cp1");

describe("the reboot of another installer's host", () => {
    const host = bashHost();

    it("queries /readyz with a client certificate if anonymous requests are refused", async () => {
        const respond = (status: number) =>
            host().fake("curl", `[[ $* == *--cert* ]] && printf 'text\\n${status}' || printf 'Unauthorized\\n401'`);
        const whyUnready = () => unreadyApiServer(bashRemote(host), cp1);
        respond(200);
        assert.equal(await whyUnready(), undefined);
        assert.match(host().read("/calls"), /ssl\/apiserver-kubelet-client.key .* https:\/\/10.89.0.21:8443\/readyz$/m);
        respond(500);
        assert.equal(await whyUnready(), "/readyz says 500");
        respond(403);
        assert.equal(await whyUnready(), "/readyz says 403");
        host().fake("systemctl");
        const { code, stderr } = host().run(startApiServerScript(cp1).replace("seconds=120", "seconds=0"));
        assert.equal(code, 1);
        assert.match(stderr, /readyz says 403/);
    });

    it("stops the etcd unit first, and starts it again if the reboot is refused", () => {
        host().fake("systemctl", "[[ $1 == stop || $1 == start ]]");
        host().fake("systemd-run", 'shift 4; "$@"');
        host().run(rebootScript(cp1));
        assert.deepEqual(host().calls().slice(-3), ["systemctl stop etcd", "systemctl reboot", "systemctl start etcd"]);
    });

    it("reads the boot ID of a host that is not a node only if it has its address", () => {
        const script = bootIdScript(inventoryHost(inventory, "lb1"));
        host().fake("ip");
        const { code, stdout, stderr } = host().run(script);
        assert.deepEqual([code, stdout], [1, ""]);
        assert.match(stderr, /does not have the address 10.89.0.11/);
        host().fake("ip", "echo 2: eth0 inet 10.89.0.11/24");
        assert.match(host().run(script).stdout, /^[0-9a-f-]{36}\n$/);
    });

    describe("is refused", () => {
        const obstacles = (systemctl = "") => {
            host().fake("systemctl", `case $* in ${systemctl} is-enabled*) echo enabled ;; esac`);
            const script = rebootObstaclesScript(cp1, ["crio", "kubelet"], Duration.seconds(30));
            return host().runWith(["timeout", "awk", "grep"], script).stdout;
        };
        beforeEach(() =>
            ["pgrep", "ps", "curl", "flock", "systemd-run", "swapon"].forEach((name) => host().fake(name)),
        );

        it("for a unit that nothing starts at boot", () => {
            assert.equal(obstacles(), "");
            const disabled = '"is-enabled crio") echo disabled ;;';
            assert.equal(obstacles(disabled), "crio would not start at boot: run `systemctl enable crio`\n");
            assert.equal(obstacles(`${disabled} show*) echo kubelet.service ;;`), "");
        });

        it("for swap that is off only until the next boot", () => {
            host().write("/etc/fstab", "#/old none swap sw 0 0\n");
            assert.equal(obstacles(), "");
            host().write("/etc/fstab", "/swap.img none swap sw 0 0\n");
            assert.match(obstacles(), /^the next boot would turn swap on/);
            assert.equal(obstacles('"is-enabled swap.target") echo masked ;;'), "");
            host().write("/var/lib/kubelet/config.yaml", "failSwapOn: false\n");
            assert.equal(obstacles(), "");
        });
    });
});
