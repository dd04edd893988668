import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { balancerHosts } from "../../../model/clusterConfig";
import { renderLoadBalancer } from "../../../steps/loadBalancer/loadBalancerScript";
import { configWith, onControlPlanes } from "../../unit/model/sampleConfig";
import { skipWithoutRoot } from "./startedForEachTest";

const local = (text) => text.replaceAll("10.89.0.", "192.0.2.");

/** Accepts connections on every address, like HAProxy while no API server runs, and never responds. */
const LISTEN = `const [command, ...ports] = process.argv.slice(1);
Promise.all(ports.map((port) => events.once(net.createServer().listen(port, "0.0.0.0"), "listening"))).then(() =>
    process.exit(child_process.spawnSync("bash", ["-c", command], { stdio: "inherit" }).status))`;

/** Runs a command in a network namespace that has a load balancer's packet filter, its address and the VIP. */
function onBalancer(config, ports, command) {
    const [host] = balancerHosts(config);
    const { content } = renderLoadBalancer(host, config).files.find(({ path }) => path.endsWith("firewall.nft"));
    const addresses = [host.address, config.endpoint.address].map((one) => `ip addr add ${one}/32 dev lo`);
    const setUp = local(`set -e; ip link set lo up; ${addresses.join("; ")}; nft '${content}'; exec "$@"`);
    const args = ["-n", "bash", "-c", setUp, "-", process.execPath, "-e", LISTEN, local(command), ...ports];
    return execFileSync("unshare", args.map(String), {
        encoding: "utf8",
        stdio: ["ignore", "pipe", "inherit"],
        env: { PATH: process.env.PATH },
    });
}

function openPorts(config, address, ports) {
    const tries = ports.map((port) => `timeout 3 bash -c ': </dev/tcp/${address}/${port}' && echo ${port} &`);
    const open = onBalancer(config, ports, `${tries.join("\n")} wait`).match(/\d+/g) ?? [];
    return ports.filter((port) => open.includes(String(port)));
}

describe("ports without authentication on a load balancer", function () {
    this.timeout(60_000);
    before(function () {
        skipWithoutRoot(this);
    });

    for (const [what, config, closed] of [
        ["of its own", configWith(), [8404]],
        ["on a control plane", configWith(onControlPlanes), [8404, 2381, 10249, 10256]],
    ]) {
        it(`${what} are closed on the VIP, and open on its own address and loopback`, () => {
            const served = [config.endpoint.port, 80];
            const ports = [...served, ...closed];
            assert.deepEqual(openPorts(config, config.endpoint.address, ports), served);
            for (const address of [balancerHosts(config)[0].address, "127.0.0.1"])
                assert.deepEqual(openPorts(config, address, ports), ports);
        });
    }

    it("are not needed to see that the VIP has an owner, even before an API server runs", () => {
        const config = configWith();
        const { body } = renderLoadBalancer(balancerHosts(config)[0], config);
        const check = `${/^vip_accepts\(\).*$/m.exec(body)[0]}
            vip=${config.endpoint.address} endpoint_port=6443; vip_accepts; echo $?`;
        assert.deepEqual([onBalancer(config, [6443], check), onBalancer(config, [80], check)], ["0\n", "1\n"]);
    });
});
