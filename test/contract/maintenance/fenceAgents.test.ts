import assert from "node:assert/strict";
import type { ChildProcess } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import path from "node:path";
import { BMC_USER, startBmc } from "../../../lab/hosts/bmc";
import { finish } from "../../../lab/process";
import { openFenceAgent } from "../../../maintenance/adapters/power/fenceAgent";
import { PowerError } from "../../../maintenance/ports/power";
import { testCa } from "../../fakes/testCertificates";
import { skip } from "../../runner/requirements";
import { missingForLab } from "../../runner/steps";
import { freePort } from "../steps/freePort";
import { killAndWait } from "../steps/killAndWait";
import { powerPrograms, RedfishServer } from "./redfishServer";

const PASSWORD = "s3cret=$(x)'y";
/** Not 127.0.0.1, where `freePort` holds the UDP port as its lock. */
const BMC_ADDRESS = "127.0.62.3";

describe("the real fence agents", function () {
    this.timeout(120_000);
    let directory: string;
    const file = (name: string) => path.join(directory, name);
    const read = (name: string) => readFileSync(file(name), "utf8");

    before(async function () {
        const missing = missingForLab();
        if (missing !== undefined) skip(this, missing);
        await powerPrograms();
        directory = mkdtempSync(path.join(tmpdir(), "quorate-power-"));
    });
    after(() => directory && rmSync(directory, { recursive: true }));

    function open(agent: string, shared: object, options: Record<string, string>) {
        const lines = Object.entries({ username: BMC_USER, password: PASSWORD, ...shared });
        writeFileSync(file("options"), lines.map(([name, value]) => `${name}=${value}\n`).join(""));
        return openFenceAgent({ agent: `/usr/sbin/${agent}`, optionsFile: file("options"), options });
    }

    async function fails(call: Promise<unknown>, message: RegExp): Promise<void> {
        await assert.rejects(call, (error) => {
            assert.ok(error instanceof PowerError, String(error));
            assert.match(error.message, message);
            assert.doesNotMatch(error.message, /s3cret/);
            return true;
        });
    }

    /** A program that records its arguments, as `ps` shows them, and then runs the real one. */
    function recording(program: string): string {
        rmSync(file("arguments"), { force: true });
        const script = `#!/bin/sh\necho "$*" >>${file("arguments")}\nexec /usr/bin/${program} "$@"\n`;
        writeFileSync(file(program), script, { mode: 0o755 });
        return file(program);
    }

    describe("fence_ipmilan with ipmi_sim", () => {
        let simulator: ChildProcess;
        let port: number;
        const agent = (shared = {}, name = "fence_ipmilan") =>
            open(name, { lanplus: 1, cipher: 3, power_wait: 0, ...shared }, { ip: BMC_ADDRESS, ipport: String(port) });

        beforeEach(async () => {
            port = await freePort();
            writeFileSync(file("power"), "on\n");
            rmSync(file("stuck"), { force: true });
            simulator = await startBmc({
                directory: file("bmc"),
                address: BMC_ADDRESS,
                port,
                password: PASSWORD,
                isOn: "grep -q on ../power",
                // Like a lab host, it is cut off before its processes have stopped.
                switchPower: ["sh", "-c", '[ -e ../stuck ] || { echo "$0" >../power; sleep 1; echo "$0" >../done; }'],
            });
        });
        afterEach(() => killAndWait(simulator));

        it("turns a host off and on, and reports it as off only once it is", async () => {
            assert.equal(await agent().status(), "on");
            await agent().off();
            assert.equal(read("done"), "off\n");
            assert.equal(await agent().status(), "off");
            await agent().on();
            assert.deepEqual([read("power"), read("bmc/commands")], ["on\n", "off\non\n"]);
        });

        for (const [name, how, shared] of [
            ["fence_ipmilan", "a password", () => ({})],
            ["fence_idrac", "a quoted passwd", () => ({ password: "old", passwd: `"${PASSWORD}"` })],
            ["fence_ilo4", "a script", () => ({ password: "old", "password-script": `cat ${file("secret")}` })],
        ] as const)
            it(`keeps ${how} out of the arguments of ipmitool: ${name}`, async () => {
                writeFileSync(file("secret"), `${PASSWORD}\n`);
                assert.equal(await agent({ ...shared(), ipmitool_path: recording("ipmitool") }, name).status(), "on");
                assert.match(read("arguments"), /chassis power status/);
                assert.doesNotMatch(read("arguments"), /s3cret/);
            });

        it("passes the Kg key to ipmitool, but not as an argument", async () => {
            const ipmitool_path = recording("ipmitool");
            writeFileSync(ipmitool_path, read("ipmitool").replace("exec", `printf %s "$IPMI_KGKEY" >${file("kg")};`));
            await fails(agent({ hexadecimal_kg: "0xfe0125270a00", ipmitool_path }).status(), /did not report/);
            assert.equal(readFileSync(file("kg")).toString("hex"), "fe0125270a");
            assert.match(read("arguments"), /^(?!.*fe01).* -K/);
        });

        it("keeps a false flag that is on by default, and an option whose value is 0", async () => {
            const options = { lanplus: false, use_sudo: false, target: 0, ipmitool_path: recording("ipmitool") };
            await agent(options, "fence_ilo4").status().catch(String);
            assert.match(read("arguments"), /^-I lan .* -t 0 /);
        });

        it("fails if the BMC accepts the command, and the host stays on", async () => {
            writeFileSync(file("stuck"), "");
            await fails(agent({ power_timeout: 2 }).off(), /Timed out waiting to power OFF/);
        });

        it("sends no command with a wrong password or a misspelled option, and shows neither value", async () => {
            await fails(agent({ password: "s3cret-old" }).off(), /did not report the power status/);
            await fails(agent({ pasword: PASSWORD }).off(), /does not accept the option pasword/);
            assert.equal(read("bmc/commands"), "");
        });

        it("does not mistake an unreachable BMC for a powered-off host", async () => {
            simulator.kill("SIGSTOP");
            await fails(agent({ power_timeout: 2 }).off(), /did not report the power status/);
        });
    });

    it("keeps the SNMP community and passwords out of the arguments of snmpget", async () => {
        const device = createSocket("udp4").bind(0, "127.0.0.1");
        await once(device, "listening");
        const packets: Buffer[] = [];
        device.on("message", (packet) => packets.push(packet));
        const community = 's3cret "#\\ x';
        const address = { ip: "127.0.0.1", ipport: String(device.address().port), plug: "1" };
        try {
            for (const secrets of [{ community }, { snmp_version: 3, snmp_priv_passwd: PASSWORD }]) {
                const options = { ...secrets, snmpget_path: `${recording("snmpget")} -r 0 -t 0.2` };
                await fails(open("fence_ifmib", options, address).status(), /did not report/);
                assert.doesNotMatch(read("arguments"), /s3cret/);
            }
        } finally {
            device.close();
        }
        assert.ok(packets[0].includes(community));
    });

    describe("with a certificate that is not trusted", () => {
        let [server, requests, handshakes] = [undefined, 0, 0];
        before(async () => {
            server = createServer(testCa().issue("127.0.0.1", new Date(Date.now() + 86_400_000)), (_, response) => {
                requests++;
                response.writeHead(500).end();
            });
            server.on("keylog", () => handshakes++);
            await once(server.listen(0, "127.0.0.1"), "listening");
        });
        after(() => server?.close());

        const address = () => ({ ip: "127.0.0.1", ipport: String(server.address().port) });

        for (const [name, own] of [
            ["fence_redfish", {}],
            ["fence_vmware_soap", { plug: "vm", ssl: "1" }],
            ["fence_vmware_rest", { plug: "vm", ssl: "1" }],
        ] as const)
            it(`${name} names it as a cause, and connects with the advised option`, async () => {
                const { message } = await open(name, {}, { ...address(), ...own })
                    .status()
                    .catch((error) => error);
                assert.doesNotMatch(message, /HTTPSConnectionPool|_ssl\.c/);
                const [, option, value] = /certificate.* (\w+)=(\w+)/.exec(message) ?? assert.fail(message);
                requests = 0;
                await fails(open(name, { [option]: value }, { ...address(), ...own }).status(), /did not report/);
                assert.ok(requests > 0);
            });

        for (const name of ["fence_redfish", "fence_vmware_rest"])
            it(`${name} reaches the device directly although https_proxy is set`, async () => {
                const before = { ...process.env };
                const proxy = `http://127.0.0.1:${await freePort()}`;
                Object.assign(process.env, { https_proxy: proxy, ALL_PROXY: proxy, no_proxy: "", NO_PROXY: "a.test" });
                try {
                    requests = 0;
                    await fails(open(name, { ssl_insecure: 1, plug: "vm" }, address()).status(), /./);
                    assert.ok(requests > 0);
                } finally {
                    for (const key of ["https_proxy", "ALL_PROXY", "no_proxy", "NO_PROXY"]) delete process.env[key];
                    Object.assign(process.env, before);
                }
            });

        for (const [name, own, shared, isSent] of [
            ["fence_redfish", { ssl_insecure: "true" }, {}, true],
            ["fence_redfish", { ssl_insecure: "false" }, {}, false],
            ["fence_redfish", { "ssl-insecure": "0" }, { ssl_insecure: 1 }, false],
            ["fence_vmware_rest", { plug: "vm" }, { ssl_insecure: '"No"' }, false],
        ] as const)
            it(`${name} ${isSent ? "sends" : "verifies it, and sends no"} credentials with ${JSON.stringify({ ...shared, ...own })}`, async () => {
                [requests, handshakes] = [0, 0];
                await fails(open(name, shared, { ...address(), ...own }).status(), /did not report/);
                assert.deepEqual([requests > 0, handshakes > 0], [isSent, true]);
            });
    });

    describe("fence_redfish with sushy-tools", () => {
        const [RUNNING, STOPPED, LAST] = [1, 2, 3].map((index) => `00000000-0000-4000-8000-00000000000${index}`);
        const server = new RedfishServer();
        const sharedOptions = () => ({ ip: "127.0.0.1", ipport: server.port, ssl_insecure: 1, power_timeout: 60 });
        const uri = (system: string) => `/redfish/v1/Systems/${system}`;

        before(() => server.start(directory, { [RUNNING]: "On", [STOPPED]: "Off", [LAST]: "On" }));
        after(() => killAndWait(server.process));

        it("sends no command with a misspelled option, which makes the agent select another system", async () => {
            const options = { ...sharedOptions(), username: BMC_USER, password: PASSWORD, system_uri: uri(STOPPED) };
            const lines = Object.entries({ ...options, action: "status" }).map((pair) => `${pair.join("=")}\n`);
            const plain = await finish("/usr/sbin/fence_redfish", [], { input: lines.join("") });
            assert.deepEqual([plain.status, plain.stdout], [0, "Status: ON\n"]);

            const agent = open("fence_redfish", sharedOptions(), { system_uri: uri(RUNNING) });
            await fails(agent.off(), /does not accept the option system_uri/);
            assert.deepEqual(server.commanded, []);
        });

        it("does not mistake an unknown system for a powered-off one", async () => {
            const agent = open("fence_redfish", sharedOptions(), { systems_uri: uri("unknown") });
            await fails(agent.off(), /did not report the power status/);
        });

        it("turns the selected systems off and on", async () => {
            const [running, stopped] = [RUNNING, STOPPED].map((system) =>
                open("fence_redfish", sharedOptions(), { systems_uri: uri(system) }),
            );
            await Promise.all([running.off(), stopped.on()]);
            assert.deepEqual(await Promise.all([running.status(), stopped.status()]), ["off", "on"]);
            assert.deepEqual(server.commanded.sort(), [RUNNING, STOPPED]);
        });
    });
});
