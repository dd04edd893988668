import assert from "node:assert/strict";
import { stopApiServer } from "../../../maintenance/adapters/host/apiServerStop";
import { systemClock } from "../../../maintenance/base/clock";
import { endpointPorts } from "../../../maintenance/adapters/loadBalancers/endpoint";
import { readKubeVip } from "../../../maintenance/adapters/loadBalancers/kubeVip/processes";
import { startApiServerScript } from "../../../steps/apiServer/apiServerScripts";
import { restartKubeVipScript, SHOW_KUBE_VIP, stopKubeVipScript } from "../../../steps/kubeVip/kubeVipScripts";
import { keepServingScript } from "../../../steps/virtualAddress/addressScripts";
import { DetachedHost } from "../../fakes/detachedHost";
import { CONTROL_PLANES, kubeVipInventory, leaseApi, VIP } from "../../fakes/kubeVip";
import { skipWithoutRoot } from "../steps/startedForEachTest";
import { KubeVipHosts } from "./kubeVipHosts";

const SERVER = `http.createServer((_, response) => response.end(process.env.HOST)).listen(6443, "0.0.0.0")`;
/**
 * Until the file `done` exists, sends requests on new connections and on a keep-alive connection. Prints each distinct
 * result.
 */
const CLIENT = `const seen = new Set();
const get = (agent) => http.get("http://${VIP}:6443", { agent, signal: AbortSignal.timeout(5000) })
    .on("response", (response) => response.on("data", (host) => seen.add(String(host))))
    .on("error", (error) => seen.add(error.code))
    .on("close", () => fs.existsSync("done") || setTimeout(get, agent ? 1000 : 50, agent));
get(false);
get(new http.Agent({ keepAlive: !fs.existsSync("short") })).on("close", () => fs.writeFileSync("started", ""));
process.on("exit", () => console.log([...seen].join()));`;
const ADDRESSES = `ip -o -4 addr show to ${VIP} | awk '{ print $2 }'`;

describe("kube-vip's VIP on a real network", function () {
    this.timeout(120_000);
    const inventory = kubeVipInventory();
    let hosts: KubeVipHosts;
    const until = (host, condition) =>
        hosts.run(host, `until ${condition}; do ((SECONDS < 30)) || exit 1; sleep 0.2; done`);

    before(function () {
        skipWithoutRoot(this);
    });
    beforeEach(async () => {
        hosts = new KubeVipHosts();
        await hosts.start();
        for (const host of CONTROL_PLANES) {
            await hosts.run(host, "systemctl start kubelet");
            await until("cp1", `${ADDRESSES} | grep -q eth0`);
        }
        await until("client", `ip neighbour | grep -q ${VIP}`);
    });
    afterEach(() => hosts.close());

    /** @returns the client's results */
    async function underLoad(work): Promise<string> {
        for (const host of CONTROL_PLANES) await hosts.run(host, `${process.execPath} -e '${SERVER}' &>/dev/null &`);
        for (const host of CONTROL_PLANES) await until(host, "ss -Htln | grep -q 6443");
        const results = hosts.run("client", `${process.execPath} -e '${CLIENT}'`);
        await until("client", "[ -e started ]");
        const api = leaseApi(() => ({ "kube-system/plndr-cp-lock": hosts.holder() }));
        const context = { remote: new DetachedHost(hosts), inventory, clock: systemClock, api, warn: assert.fail };
        try {
            await work(endpointPorts(context).virtualAddress);
        } finally {
            await hosts.run("client", "touch done");
            await results;
        }
        return results;
    }

    async function assertOnlyOwner(owner: string): Promise<void> {
        for (const host of CONTROL_PLANES) {
            assert.equal(await hosts.run(host, ADDRESSES), host === owner ? "eth0" : "", host);
            const state =
                "ls $HOST.kubelet $HOST.*.timer; nft list tables; cat /proc/sys/net/ipv4/conf/eth0/arp_ignore";
            assert.equal(await hosts.run(host, state), `${host}.kubelet\n0`);
        }
    }

    it("moves without a failed request, and leaves nothing behind", async () => {
        const results = await underLoad((vip) => vip.handOver("cp1"));
        assert.equal(results, `cp1,${hosts.holder()}`);
        await assertOnlyOwner(hosts.holder());
    });

    it("is served until the new owner has announced it, also without an open connection", async () => {
        await hosts.run("client", "touch short");
        const results = await underLoad(async (vip) => {
            await vip.handOver("cp1");
            assert.doesNotMatch(await hosts.run("client", `ip neighbour show ${VIP}`), /:21 /);
        });
        assert.equal(results, `cp1,${hosts.holder()}`);
    });

    it("stays with its owner, without a failed request, if no other host is elected", async () => {
        await hosts.run("cp1", "touch cp2.stuck cp3.stuck");
        // Like a new client, it needs ARP replies throughout the election.
        await hosts.run("client", "while sleep 1; do ip neighbour flush nud reachable; done &>/dev/null &");
        const refused = /refused: timed out after 16s .* no host holds Lease/;
        assert.equal(await underLoad((vip) => assert.rejects(vip.handOver("cp1"), refused)), "cp1");
        await assertOnlyOwner("cp1");
    });

    it("ends up on exactly one host if quorate is killed, even though kube-vip preserves it", async () => {
        const [{ pid }] = await readKubeVip(hosts, inventory.hosts[0]);
        await hosts.run("cp1", "touch preserve");
        await hosts.run("cp1", keepServingScript(inventory.endpoint, inventory.hosts[0].address, true));
        await hosts.run("cp1", stopKubeVipScript(pid, 8, VIP));
        await until("cp1", `[ "$(${ADDRESSES})" = lo ]`);
        await hosts.run("cp1", "for timer in cp1.*.timer; do bash $timer; rm -f $timer; done");
        assert.notEqual(hosts.holder(), "cp1");
        await assertOnlyOwner(hosts.holder());
    });

    it("cannot be acquired by a host whose API server is stopped, until the server restarts", async () => {
        const [cp1, cp2] = inventory.hosts;
        await hosts.run("cp2", "touch cp3.stuck; mkdir services; cp /bin/sleep services/kube-vip");
        await hosts.run("cp2", "cp_enable=false svc_enable=true services/kube-vip 100 &>/dev/null &");
        const roles = async (host) => (await readKubeVip(hosts, host)).map(({ addresses }) => addresses.join()).sort();
        await stopApiServer(new DetachedHost(hosts), inventory, cp2, [], { acceptDowntime: true, withKubeVip: true });
        assert.deepEqual([await roles(cp1), await roles(cp2)], [[VIP], [""]]);

        await hosts.run("cp1", stopKubeVipScript((await readKubeVip(hosts, cp1))[0].pid, 8));
        assert.equal(hosts.holder(), "");
        await hosts.run("cp2", startApiServerScript(cp2));
        await until("cp2", `${ADDRESSES} | grep -q eth0`);
    });

    it("is read without passwords, and left alone where quorate has stopped nothing", async () => {
        assert.doesNotMatch(await hosts.run("cp1", SHOW_KUBE_VIP), /hunter2/);
        const found = await readKubeVip(hosts, inventory.hosts[0]);
        assert.deepEqual(
            found.map((each) => [each.addresses, each.leaseSeconds, each.servesServices]),
            [[[VIP], 8, true]],
        );
        await hosts.run(
            "cp1",
            `systemctl stop kubelet; ip addr change ${VIP}/32 dev eth0 valid_lft 60 preferred_lft 0`,
        );
        await hosts.run("cp1", restartKubeVipScript(VIP));
        assert.equal(await hosts.run("cp1", `ls cp1.kubelet; ${ADDRESSES}`), "eth0");
    });
});
