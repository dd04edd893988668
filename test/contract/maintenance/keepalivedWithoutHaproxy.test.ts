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
async function client({ keepAlive, interval, countsResets }) {
    const agent = new https.Agent({ keepAlive }), seen = [];
    if (countsResets) agent.once("free", (socket) => socket.on("error", ({ code }) => seen.push(code)));
    for (let isLast = false; !isLast; await new Promise((done) => setTimeout(done, interval))) {
        isLast = fs.existsSync("/run/stop");
        if (seen.push(await post(agent)) === 2 && keepAlive) fs.writeFileSync("/run/started", "");
    }
    return [...new Set(seen)];
}
Promise.all(JSON.parse(process.argv[2]).map(client)).then((all) => console.log(JSON.stringify(all)));`;
const RECONNECTING = { keepAlive: false, interval: 200 };
const KEEP_ALIVE = [1500, 2000].map((interval) => ({ keepAlive: true, interval }));

/**
 * Holds an idle connection, like a watch. Prints how it was closed, or `silent` if it outlives /run/stop by two
 * seconds.
 */
const WATCHER = `const fs = require("fs"), end = (how) => (console.log(how), process.exit());
require("tls").connect({ host: "${VIP}", port: 6443, rejectUnauthorized: false }, () => fs.writeFileSync("/run/started", ""))
    .on("error", ({ code }) => end(code)).on("close", () => end("closed")).resume();
setInterval(() => fs.existsSync("/run/stop") && setTimeout(end, 2000, "silent"), 100);`;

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

    async function open(port: number, proxy?: string, remote: Remote = hosts, warn: (line) => void = assert.fail) {
        const inventory = keepalivedInventory({ proxy });
        inventory.hosts = inventory.hosts
            .filter(({ name }) => name in ADDRESSES)
            .map((host) => ({ ...host, address: ADDRESSES[host.name] }));
        Object.assign(inventory.endpoint, { address: VIP, port });
        const vip = openVirtualAddress(new DetachedHost(remote), inventory, systemClock, warn);
        await until({
            what: "one owner",
            deadlineMs: 60_000,
            observe: vip.owners,
            satisfied: (all) => all.length === 1,
            describe: String,
        });
        return { inventory, vip, owner: (await vip.owners())[0]! };
    }

    /** @returns what the client prints */
    async function moveUnder(vip, owner: string, ...client: string[]): Promise<string> {
        await hosts.on("client", "rm -f /run/stop /run/started");
        const output = hosts.on("client", `${process.execPath} -e ${client.map(shellQuote).join(" ")}`);
        await hosts.on("client", "until [ -e /run/started ]; do sleep 0.2; done");
        await vip.handOver(owner);
        await hosts.on("client", "touch /run/stop");
        await output;
        await vip.release(owner, { now: false });
        for (const name of Object.keys(ADDRESSES))
            assert.equal(
                await hosts.on(
                    name,
                    `nft list tables ip; ip -o address show dev lo to ${VIP}; find /run -name 'quorate*'`,
                ),
                "",
            );
        return output;
    }

    async function assertMoves(vip, owner: string, port: number, clients: object[]) {
        const responses = await moveUnder(vip, owner, CLIENTS, String(port), JSON.stringify(clients));
        assert.deepEqual(JSON.parse(responses), Array(clients.length).fill([owner, ...(await vip.owners())]));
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

    it("moves the VIP to one backup, even if backups of equal priority miss each other's first advertisement", async () => {
        const { vip, owner } = await open(6443);
        const backups = Object.keys(ADDRESSES).filter((name) => name !== owner);
        // Each misses the other's first advertisement, as if the two had crossed on the network.
        const loseOne = `table inet late { chain input { type filter hook input priority 0;
            ip protocol 112 ip saddr != ${ADDRESSES[owner]} quota until 50 bytes drop; }; }`;
        for (const name of backups)
            await hosts.on(name, `nft ${shellQuote(loseOne)}; ip -o monitor address dev e0 &>/run/addresses &`);
        try {
            await assertMoves(vip, owner, 6443, [{ ...RECONNECTING, interval: 20 }, ...KEEP_ALIVE]);
            const logs = await Promise.all(backups.map((name) => hosts.on(name, "cat /run/addresses")));
            assert.deepEqual(
                backups.filter((_, index) => logs[index]!.includes(VIP)),
                await vip.owners(),
            );
        } finally {
            for (const name of backups) await hosts.on(name, "nft delete table inet late");
        }
    });

    it("leaves busy connections at another port than the API's to the proxy, which limits their age", async () => {
        const { vip, owner } = await open(8443, "nginx");
        await assertMoves(vip, owner, 443, Array(4).fill({ keepAlive: true, interval: 70, countsResets: true }));
    });

    it("resets an idle connection immediately if nft is missing, and warns", async () => {
        const warnings: string[] = [];
        const withoutNft: Remote = {
            exec: (host, command) => hosts.exec(host, command.replaceAll(/\bnft\b/g, "missing-nft")),
            close() {},
        };
        const { vip, owner } = await open(6443, undefined, withoutNft, (line) => warnings.push(line));
        assert.equal(await moveUnder(vip, owner, WATCHER), "ECONNRESET");
        assert.match(warnings.join("\n"), /cannot be forwarded.*clients must reconnect.*missing-nft/);
    });
});
