import assert from "node:assert/strict";
import { parse } from "yaml";
import { applicationHost } from "../../../lab/cluster/workloadsConfig";
import { profiles } from "../../../lab/profiles";
import { findHost, ipv6Address, labNetwork, managementAddress } from "../../../lab/topology";
import { succeeds } from "../cluster/hardened";
import { healthy } from "../cluster/healthy";
import { hostInput } from "../cluster/inventory";
import { Outsider } from "../cluster/outsider";
import { assertNoDrift } from "../cluster/traces";
import { PROCESSES } from "../cluster/upgraded";
import { ClusterLab, describeProfile, suiteCluster, untilPrinted } from "../clusterLab";
import { applied, preparedCluster } from "../preparedCluster";
import { whileProbing } from "../probing";

const TIMEOUT_MS = 20 * 60_000;
const NODE_PORT = 30999;
/** SSH, ingress, the API and the NodePort. */
const SERVED = new RegExp(`/(22|80|443|6443|${NODE_PORT})$`);
const addressOf = (host) => findHost(host).address;

for (const [profile, member] of Object.entries({ default: "cp1", "external-etcd": "e1" }))
    describeProfile(profile, TIMEOUT_MS, () => {
        const lab = suiteCluster("--profile", profile);
        const outsider = new Outsider(lab);
        const hosts = [...new Set(["lb1", "cp1", member, "w1"])];
        const inOrdinary = (...words) => succeeds(lab.kubectl("-n", "ordinary", ...words));
        let original;
        const secure = (keys) =>
            lab.configure((cluster) => ({ ...cluster, security: { ...original.security, ...keys } }));

        /** Every TCP port on which the host listens, in both families. The host keeps its IPv6 address until it boots. */
        async function ports(host): Promise<string[]> {
            const addresses = [addressOf(host), ipv6Address(addressOf(host))];
            const listening = await lab.on(
                host,
                `sysctl -qw net.ipv6.conf.host0.disable_ipv6=0; ip address replace ${addresses[1]}/64 dev host0 nodad
                ss -Hltnp | grep -v systemd-resolve | awk '{ sub(/.*:/, "", $4); print $4 }' | sort -u`,
            );
            return addresses.flatMap((address) => listening.split("\n").map((port) => `${address}/${port}`));
        }

        /** A Service's address, and that of one of its pods. */
        async function routes(): Promise<string[]> {
            const service = "jsonpath={.spec.clusterIP}/{.spec.ports[0].port}";
            const pod = "jsonpath={.items[0].endpoints[0].addresses[0]}/{.items[0].ports[0].port}";
            return [
                await inOrdinary("get", "service", "outside", "-o", service),
                await inOrdinary("get", "endpointslices", "-l", "kubernetes.io/service-name=outside", "-o", pod),
            ];
        }

        async function assertClosed(names = hosts): Promise<void> {
            const nodePort = `${addressOf("w1")}/${NODE_PORT}`;
            const api = `${labNetwork.virtualAddress}/6443`;
            const open = await outsider.reaches([
                ...(await Promise.all(names.map(ports))).flat(),
                ...(await routes()),
                nodePort,
                api,
            ]);
            assert.deepEqual(
                open.filter((target) => !SERVED.test(target)),
                [],
            );
            const ssh = names.map(addressOf).flatMap((address) => [`${address}/22`, `${ipv6Address(address)}/22`]);
            for (const target of [...ssh, nodePort, api]) assert.ok(open.includes(target), `${target} is closed`);
            await outsider.run(
                `curl -fsS -m 15 --noproxy '*' -H 'Host: ${applicationHost}' http://${labNetwork.virtualAddress}/hostname`,
            );
        }

        before(async () => {
            lab.configure((cluster) => (original = cluster));
            await lab.saveOutputs();
            await outsider.start(addressOf("w1"));
            await inOrdinary("expose", "deployment", "ordinary", "--name=outside", "--type=NodePort");
            const patch = [{ op: "replace", path: "/spec/ports/0/nodePort", value: NODE_PORT }];
            await inOrdinary("patch", "service", "outside", "--type=json", "-p", JSON.stringify(patch));
            const probe = () =>
                lab.inNamespace(["curl", "-sS", "-m2", "--noproxy", "*", `${addressOf("w1")}:${NODE_PORT}/hostname`]);
            await untilPrinted("the NodePort to respond", 60_000, probe, /ordinary/);
        });
        after(async () => {
            await outsider.stop();
            await lab.kubectl("-n", "ordinary", "delete", "service", "outside");
        });

        it("closed: an outsider reaches SSH, the API, ingress and NodePorts, and nothing else", async () => {
            await assertClosed();
            const { status, stdout } = await lab.quorate("doctor");
            assert.equal(status, 0, stdout);
            for (const address of [outsider.address, outsider.ipv6Address])
                assert.ok(new RegExp(`allowFrom: .*"${address}"`).test(stdout), stdout);
            await assertNoDrift(lab);
        });

        it("restart: the ports stay closed when nftables.service starts, restarts and reloads", async () => {
            // Not on a node, where the flush also removes the rules of kube-proxy and flannel.
            const others = hosts.filter((host) => /^(lb|e)/.test(host));
            try {
                for (const verb of ["start", "restart", "reload"]) {
                    const command = `systemctl ${verb} nftables && while systemctl list-jobs | grep -q quorate-; do sleep 0.1; done`;
                    for (const host of others) await lab.on(host, command);
                    await assertClosed(others);
                    assert.match(await lab.on("lb1", "nft list table inet quorate"), /ip ttl 255 .* accept/);
                }
            } finally {
                const restore =
                    "systemctl stop nftables; systemctl start $(systemctl list-unit-files 'quorate-firewall.*' 'quorate-ports.*' | grep -o '^quorate\\S*')";
                for (const host of others) await lab.on(host, restore);
            }
        });

        it("reboot: the ports are closed after a reboot", async () => {
            const rebooted = ["lb1", member, "w1"];
            await succeeds(lab.quorate("reboot", ...rebooted, "--no-probe", "--yes"));
            await assertClosed(rebooted);
        });

        it("turn on: an outside scraper is named first, and no request fails", async () => {
            const metrics = `${addressOf("lb1")}/8404`;
            const kubelet = `${ipv6Address(addressOf("w1"))}/10250`;
            const processes = () => Promise.all(["cp1", "w1"].map((host) => lab.on(host, PROCESSES)));
            const before = await processes();
            const scrape = `while :; do : </dev/tcp/${metrics}; : </dev/tcp/${kubelet}; sleep 5; done`;
            let scraper;
            try {
                secure({ firewall: false });
                await applied(lab);
                await ports("w1");
                const opened = [metrics, kubelet, `${addressOf(member)}/2379`, ...(await routes())];
                assert.deepEqual(await outsider.reaches(opened), opened);
                scraper = lab.startProgram(...outsider.words(scrape));
                await whileProbing(lab, "firewall", async () => {
                    // After the first refusal, Pulumi starts no further host, so it may take two to name both.
                    const allowFrom = new Set();
                    while (allowFrom.size < 2) {
                        secure({ allowFrom: [...allowFrom] });
                        const { status, stdout, stderr } = await lab.program(...lab.upWords);
                        const named = ((stdout + stderr).match(/- "[\da-f.:]+"$/gm) ?? []).flatMap((line) =>
                            parse(line),
                        );
                        assert.ok(status !== 0 && named.some((one) => !allowFrom.has(one)), stdout + stderr);
                        for (const one of named) allowFrom.add(one);
                    }
                    assert.deepEqual([...allowFrom].sort(), [outsider.address, outsider.ipv6Address]);
                    secure({ allowFrom: [...allowFrom] });
                    await applied(lab);
                });
                assert.equal(scraper.exitCode, null, "a scrape failed");
                assert.deepEqual(await processes(), before);
            } finally {
                scraper?.kill();
                // `force` spares the wait.
                secure({ firewall: "force" });
                await applied(lab);
                lab.configure(() => original);
                await applied(lab);
            }
            await assertClosed();
        });
    });

// The running lab's network.mode cannot change.
if (process.env["QUORATE_TEST_LAB"] !== "existing")
    describe("second network: a cluster with VXLAN", function () {
        this.timeout(TIMEOUT_MS);
        const lab = new ClusterLab();
        const [own, gateway] = [addressOf("w4"), labNetwork.gateway];
        const LEAVE_NETWORK = `sed -i 's/=${own}\\//=${managementAddress(own)}\\//; s/=${gateway}$/=${managementAddress(gateway)}/' /etc/systemd/network/10-host0.network
            networkctl reload
            timeout 60 sh -c 'until [ -z "$(ip -o address show to ${own})" ] && ip route get ${gateway} | grep -q via; do sleep 0.2; done'`;

        before(async function () {
            await preparedCluster(this, lab, { cp1: "", cp2: "", cp3: "", w4: "management" }, ["cp1", "cp2", "cp3"]);
            await lab.on("w4", LEAVE_NETWORK);
            lab.configure((cluster) =>
                profiles.compact.configure({ ...cluster, network: { ...cluster.network, mode: "vxlan" } }),
            );
            await applied(lab);
        });
        after(async () => lab.stop());

        it("gets a worker from a network that its hosts did not trust before", async () => {
            const kubelet = `timeout 5 bash -c ': </dev/tcp/${addressOf("cp1")}/10250' 2>/dev/null && echo open || echo closed`;
            assert.equal(await lab.on("w4", kubelet), "closed");
            lab.configure((cluster) => ({
                ...cluster,
                network: { ...cluster.network, additionalHosts: [managementAddress(labNetwork.cidr)] },
                hosts: [...cluster.hosts, { ...hostInput(lab, "w4"), address: managementAddress(own) }],
            }));
            // It verifies that the worker reaches CoreDNS, which runs on the other nodes.
            await applied(lab);
            await healthy(lab);
            assert.equal(await lab.on("w4", kubelet), "open");
        });
    });
