import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { openManagedKeepalived } from "../../../../maintenance/adapters/loadBalancers/keepalived/managedKeepalived";
import { endConnectionsScript } from "../../../../steps/virtualAddress/addressScripts";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { bashHost } from "../bashHost";

const CLIENTS = [
    { peer: "10.89.0.1:1001", what: "was answered just now", sent: 200, received: 220, ends: "at once" },
    {
        peer: "10.89.0.1:1002",
        what: "has acknowledged a response, or sent another request",
        sent: 204,
        received: 200,
        ends: "late",
    },
    { peer: "10.89.0.1:1012", what: "may send two requests a second", sent: 460, received: 480, ends: "second" },
    { peer: "10.89.0.1:1010", what: "was answered slowly, and is due again", sent: 400, received: 1200, ends: "late" },
    { peer: "10.89.0.1:1011", what: "watches, and has had an event", sent: 200, received: 9000, ends: "at once" },
    { peer: "10.89.0.1:1003", what: "waits for an answer", sent: 450, received: 300, ends: "never" },
    { peer: "10.89.0.1:1004", what: "is being answered", sent: 20, received: 60, ends: "never" },
    { peer: "10.89.0.1:1005", what: "has been idle for long", sent: 9000, received: 9500, ends: "at once" },
    { peer: "10.89.0.1:1008", what: "has been idle for a while", sent: 2600, received: 2650, ends: "at once" },
    { peer: "10.89.0.1:1006", what: "may ask again at any moment", sent: 1900, received: 1950, ends: "never" },
    { peer: "10.89.0.1:1007", what: "has waited long for an answer", sent: 9000, received: 2600, ends: "never" },
    { peer: "10.89.0.1:1009", what: "may still be opening it", sent: 200, received: 220, ends: "never", age: "2s" },
] as const;

/** Fakes a load balancer's programs, with these clients, and records the commands to HAProxy. */
function programs(directory: string, left = ""): void {
    const sockets = CLIENTS.map(
        ({ peer, sent, received }) =>
            `0 0 10.89.0.10:6443 ${peer} bbr rto:204 bytes_sent:1 lastsnd:${sent} lastrcv:${received} lastack:1`,
    );
    const sessions = CLIENTS.map(
        ({ peer, ...client }, index) =>
            `0x7f${index}: proto=tcpv4 src=${peer} fe=k8s-api be=k8s-api srv=cp1 age=${"age" in client ? client.age : "1m2s"} calls=2`,
    );
    const files = {
        ss: `case "$*" in
*-HtinO*) printf '%s\\n' ${sockets.map((line) => `"${line}"`).join(" ")} ;;
*"established src 10.89.0.10 and ! dst 10.89.0.10") printf '${left}' ;;
esac`,
        // Each poll takes a second.
        date: `cat ${directory}/told 2>/dev/null | wc -l`,
        sleep: "",
        socat: `read -r command
case "$command" in
"show sess") printf '%s\\n' ${sessions.map((line) => `"${line}"`).join(" ")} ;;
"show info") echo "Pid: $$" ;;
*) echo "$command" >>${directory}/told ;;
esac`,
        systemctl: `echo "$*" >>${directory}/units`,
    };
    for (const [name, body] of Object.entries(files)) {
        writeFileSync(join(directory, name), `#!/bin/bash\n${body}\n`);
        chmodSync(join(directory, name), 0o755);
    }
}

describe("a load balancer that has released the VIP", () => {
    const directory = mkdtempSync(join(tmpdir(), "quorate-address-"));
    const moving = { address: "10.89.0.10", apiPort: 6443, adminSocket: "/run/x.sock", ingressPorts: [80] };
    let sentCommands: string[] = [];
    const closeConnections = () => {
        const env = { PATH: `${directory}:${process.env["PATH"]}` };
        return execFileSync("bash", ["-c", endConnectionsScript(moving, 3, 5)], { env, encoding: "utf8" }).trim();
    };

    before(() => {
        programs(directory);
        assert.equal(closeConnections(), "0");
        sentCommands = readFileSync(join(directory, "told"), "utf8").trim().split("\n");
    });
    after(() => rmSync(directory, { recursive: true }));

    for (const [index, { what, ends }] of CLIENTS.entries()) {
        it(`closes the API connection of a client that ${what}: ${ends}`, () => {
            const closedAt = sentCommands.findIndex((commands) => commands.includes(`shutdown session 0x7f${index};`));
            assert.equal(closedAt, { "at once": 0, second: 1, late: 2, never: -1 }[ends], sentCommands.join("\n"));
        });
    }

    it("closes ingress connections by a reload", () => {
        assert.equal(readFileSync(join(directory, "units"), "utf8"), "reload haproxy\n");
    });

    it("cuts the remaining connections by a restart, and reports how many", () => {
        programs(directory, "0 0 10.89.0.10:80 10.89.0.1:1001\\n");
        assert.equal(closeConnections(), "1");
        assert.equal(
            readFileSync(join(directory, "units"), "utf8"),
            "reload haproxy\nreload haproxy\nrestart haproxy\n",
        );
    });
});

describe("a load balancer with Pound that has released the VIP", () => {
    const host = bashHost();

    it("lets API clients leave after a reload, and restarts nothing under them", () => {
        // The client sends its next request some time after the reload.
        const polls = `sed -n '/reload haproxy/,$p' ${host().at("/calls")} | grep -c ^ss`;
        host().fake("ss", `[ "$(${polls})" -gt 3 ] || echo "0 0 10.89.0.10:6443 10.89.0.1:1001"`);
        for (const name of ["systemctl", "sleep"]) host().fake(name);
        host().fake("socat", 'echo "Pid: $$"');
        const moving = { address: "10.89.0.10", apiPort: 6443, adminSocket: "/run/x.sock", ingressPorts: [] };
        const { stdout } = host().run(endConnectionsScript({ ...moving, behindPound: true }, 15, 30));
        const units = host()
            .calls()
            .filter((call) => call.startsWith("systemctl"));
        assert.deepEqual([stdout, units], ["0\n", ["systemctl reload haproxy"]]);
    });

    it("fails if HAProxy keeps its old process, and does not restart it with files that it cannot load", () => {
        host().fake("ss", 'echo "0 0 10.89.0.10:6443 10.89.0.1:1001"');
        for (const name of ["systemctl", "sleep"]) host().fake(name);
        host().fake("socat", "echo 'Pid: 7'");
        host().fake("journalctl", "echo '[ALERT] cannot bind socket'");
        host().fake("date", `echo $(($(wc -l <"${host().at("/calls")}") * 100))`);
        const moving = { address: "10.89.0.10", apiPort: 6443, adminSocket: "/run/x.sock", ingressPorts: [] };
        const { code, stderr } = host().run(endConnectionsScript({ ...moving, behindPound: true }, 15, 30));
        assert.deepEqual([code, host().calls().includes("systemctl restart haproxy")], [1, false]);
        assert.match(stderr, /HAProxy did not load .*cannot bind socket/);
    });
});

describe("the script for the previous owner of quorate's VIP", () => {
    it("distinguishes ingress ports in tcp mode from those in http mode", async () => {
        const inventory = structuredClone(sampleInventory());
        const [{ frontends, backends }] = inventory.loadBalancers;
        frontends.push({ name: "tls", port: 443, backend: "tls" });
        backends.push({ name: "tls", purpose: "ingress", protocol: "tcp", servers: [] });
        const script = await openManagedKeepalived({ inventory }).closingScript("lb1");
        const ports = (name) => new RegExp(`^${name}=.*`, "m").exec(script)[0].match(/(?<=sport = :)\d+/g);
        assert.deepEqual([ports("tcp_sockets"), ports("ingress_sockets")], [["443"], ["80"]]);
    });
});
