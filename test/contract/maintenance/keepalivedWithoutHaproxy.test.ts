import assert from "node:assert/strict";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { until } from "../../../lab/wait";
import type { Remote } from "../../../maintenance/adapters/ssh/remote";
import { systemClock } from "../../../maintenance/base/clock";
import { shellQuote } from "../../../steps/shellQuote";
import { DetachedHost } from "../../fakes/detachedHost";
import { discoverReadableBalancers } from "../../fakes/discoveredFile";
import { keepalivedInventory, openVirtualAddress } from "../../fakes/endpoint";
import { servicePrograms } from "../steps/servicePrograms";
import { skipWithoutRoot } from "../steps/startedForEachTest";
import { ADDRESSES, KeepalivedHosts, VIP } from "./keepalivedHosts";

/** POSTs without retries, on new and on keep-alive connections. Prints each client's responses once /run/stop exists. */
const CLIENTS = `const https = require("https"), fs = require("fs");
const post = (agent) => new Promise((done) => https
    .request({ host: "${VIP}", port: process.argv[1], method: "POST", agent, rejectUnauthorized: false }, (response) => response.on("data", (name) => done(String(name))))
    .on("error", ({ code }) => done(code)).end());
async function client({ keepAlive, interval }) {
    const agent = new https.Agent({ keepAlive }), seen = [];
    for (let isLast = false; !isLast; await new Promise((done) => setTimeout(done, interval))) {
        isLast = fs.existsSync("/run/stop");
        if (seen.push(await post(agent)) === 2 && keepAlive) fs.writeFileSync("/run/started", "");
    }
    return [...new Set(seen)];
}
Promise.all(JSON.parse(process.argv[2]).map(client)).then((all) => console.log(JSON.stringify(all)));`;
const RECONNECTING = { keepAlive: false, interval: 200 };
const KEEP_ALIVE = [1500, 2000].map((interval) => ({ keepAlive: true, interval }));

describe("real keepalived without HAProxy", function () {
    this.timeout(240_000);
    let hosts: KeepalivedHosts;
    before(async function () {
        skipWithoutRoot(this);
        await ensurePrograms(["ip", "nft"], new Progress());
        hosts = new KeepalivedHosts();
        await hosts.start(await servicePrograms());
    });
    after(() => hosts?.close());

    async function open(port: number, proxy?: string, remote: Remote = hosts) {
        const inventory = keepalivedInventory({ proxy });
        inventory.hosts = inventory.hosts
            .filter(({ name }) => name in ADDRESSES)
            .map((host) => ({ ...host, address: ADDRESSES[host.name] }));
        Object.assign(inventory.endpoint, { address: VIP, port });
        const vip = openVirtualAddress(new DetachedHost(remote), inventory, systemClock, assert.fail);
        await until({
            what: "one owner",
            deadlineMs: 60_000,
            observe: vip.owners,
            satisfied: (all) => all.length === 1,
            describe: String,
        });
        return { inventory, vip, owner: (await vip.owners())[0]! };
    }

    async function assertMoves(vip, owner: string, port: number, clients: object[]) {
        await hosts.on("client", "rm -f /run/stop /run/started");
        const responses = hosts.on(
            "client",
            `${process.execPath} -e ${shellQuote(CLIENTS)} ${port} ${shellQuote(JSON.stringify(clients))}`,
        );
        await hosts.on("client", "until [ -e /run/started ]; do sleep 0.2; done");
        await vip.handOver(owner);
        await hosts.on("client", "touch /run/stop");
        assert.deepEqual(JSON.parse(await responses), Array(clients.length).fill([owner, ...(await vip.owners())]));
        await vip.release(owner, { now: false });
        for (const name of Object.keys(ADDRESSES))
            assert.equal(
                await hosts.on(
                    name,
                    `nft list tables; ip -o address show dev lo to ${VIP}; find /run -name 'quorate*'`,
                ),
                "",
            );
    }

    for (const [port, proxy] of [
        [6443, undefined],
        [8443, "nginx"],
    ] as const) {
        it(`is discovered with ${proxy ?? "the API server"} behind the VIP, which moves without a failed request`, async () => {
            const { inventory, vip, owner } = await open(port, proxy);
            const { keepalived } = await discoverReadableBalancers(hosts, inventory.hosts, [], inventory.endpoint);
            assert.deepEqual(keepalived, [
                { hosts: Object.keys(ADDRESSES), advertIntervalMs: 1000, ...(proxy && { proxy }) },
            ]);
            await assertMoves(vip, owner, port, [RECONNECTING, ...KEEP_ALIVE]);
        });
    }

    it("keeps the connections of a client whose ARP cache points to the backup that lost the election", async () => {
        let isMisled = false;
        const { vip, owner } = await open(6443, undefined, {
            async exec(host, command) {
                if (command.startsWith("# quorate: reconnect") && !isMisled) {
                    isMisled = true;
                    const owners = [owner, ...(await vip.owners())];
                    const loser = Object.keys(ADDRESSES).find((name) => !owners.includes(name))!;
                    const [{ address }] = JSON.parse(await hosts.on(loser, "ip -j link show e0"));
                    await hosts.on("client", `ip neighbor replace ${VIP} dev br0 lladdr ${address} nud reachable`);
                }
                return hosts.exec(host, command);
            },
            close() {},
        });
        await assertMoves(vip, owner, 6443, KEEP_ALIVE);
        assert.ok(isMisled);
    });
});
