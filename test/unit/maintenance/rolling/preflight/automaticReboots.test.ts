import assert from "node:assert/strict";
import { automaticReboots } from "../../../../../maintenance/rolling/preflight/bootReadiness";
import { Operator } from "./operator";

const SCHEDULED = { kind: "scheduled", action: "reboot", at: new Date("2027-01-05T02:00Z") };
const ENABLED = { kind: "enabled", program: "unattended-upgrades", file: "/etc/apt/apt.conf" };
const CANCEL = "cp2: a reboot is scheduled for 2027-01-05 02:00 UTC: cancel it on the host, as root: `shutdown -c`";
const KUBEADM = { installer: "kubeadm" };

describe("automatic reboots in the preflight", function () {
    this.timeout(60_000);
    let operator: Operator | undefined;
    afterEach(() => {
        operator?.close();
        operator = undefined;
    });

    /** Adds automatic reboots to hosts. Returns a function that removes them. */
    function plant(inventory, reboots: (host: string) => unknown[]) {
        operator = new Operator(undefined, inventory);
        return operator.inject(({ hosts }) => (hosts.automaticReboots = async (host) => reboots(host)));
    }
    const onCp2 = (reboot) => (host) => (host === "cp2" ? [reboot] : []);
    const boots = (host) => operator.world.hosts.get(host).boots;
    async function exits(expected: number, line: string): Promise<string> {
        const { code, text } = await operator.quorate(line);
        assert.equal(code, expected, text);
        return text;
    }

    for (const line of [
        "reboot --host cp1",
        "upgrade --packages all --host cp1 --reboot always",
        "drain cp1",
        "certs renew --host cp1",
    ])
        it(`refuse \`${line}\` until the reboot of another host is canceled`, async () => {
            const cancel = plant({}, onCp2(SCHEDULED));
            for (const each of [`${line} --dry-run`, line]) assert.ok((await exits(4, each)).includes(CANCEL));
            cancel();
            await exits(0, `${line} --dry-run`);
        });

    it("refuse a run on another installer's cluster, too", async () => {
        plant(KUBEADM, onCp2(SCHEDULED));
        assert.ok((await exits(4, "reboot --host cp1")).includes(CANCEL));
    });

    it("do not refuse a run on that host alone", async () => {
        plant(KUBEADM, onCp2(SCHEDULED));
        assert.ok((await exits(0, "reboot --host cp2")).includes(`warning: ${CANCEL}`));
    });

    it("are one warning for all hosts while they are only enabled", async () => {
        plant(KUBEADM, () => [ENABLED]);
        const text = await exits(0, "reboot --host cp1");
        assert.match(text, /warning: lb1, lb2, cp1, cp2, cp3, w1, w2, w3: unattended-upgrades may reboot/);
    });

    it("do not count as absent if a host cannot be checked", async () => {
        plant({}, (host) => (host === "w3" ? assert.fail("w3: timed out") : []));
        assert.match(await exits(4, "reboot --host cp1"), /w3: could not check for a scheduled reboot \(timed out\)/);
    });

    it("stop a run before its next host if one is scheduled during the run", async () => {
        const cancel = plant({}, (host) => (boots("w1") > 0 ? onCp2(SCHEDULED)(host) : []));
        const { code, text } = await operator.quorate("reboot --host w1 --host cp1");
        assert.ok(code !== 0 && text.includes(CANCEL), text);
        assert.deepEqual([boots("w1"), boots("cp1")], [1, 0]);
        cancel();
        await exits(0, "reboot --host cp1");
    });

    it("stop a run before its next host if a control plane cannot be checked during the run", async () => {
        plant({}, (host) => (boots("w1") > 0 && host === "cp2" ? assert.fail("cp2: timed out") : []));
        const { code, text } = await operator.quorate("reboot --host w1 --host cp1");
        assert.match(text, /cp2: could not check for a scheduled reboot \(timed out\)/);
        assert.deepEqual([code, boots("w1"), boots("cp1")], [4, 1, 0]);
    });

    it("stop a run before its next host if kured appears, or cannot be queried", async () => {
        for (const query of [() => [{ kind: "kured", namespace: "ops", name: "kured" }], () => assert.fail("kured?")]) {
            operator?.close();
            operator = new Operator();
            operator.inject(({ nodes }) => (nodes.rebooters = async () => (boots("w1") > 0 ? query() : [])));
            const { code, text } = await operator.quorate("reboot --host w1 --host cp1");
            assert.ok(code !== 0 && text.includes("kured"), text);
            assert.deepEqual([boots("w1"), boots("cp1")], [1, 0]);
            assert.notEqual((await operator.quorate("reboot --host cp1 --dry-run")).code, 0);
        }
    });

    it("cost one query for each reachable host of 300, a few at a time, and one line", async () => {
        const hosts = Array.from({ length: 300 }, (_, index) => ({ name: `w${index}` }));
        let [queries, running, most] = [0, 0, 0];
        async function query() {
            queries++;
            most = Math.max(most, ++running);
            await new Promise(setImmediate);
            running--;
            return [ENABLED];
        }
        const findings = await automaticReboots.evaluate({
            inventory: { hosts },
            facts: { unreachable: { w0: "timed out" } },
            plan: { steps: [{ hosts: ["w1"] }] },
            ports: { hosts: { automaticReboots: query } },
        });
        assert.deepEqual([queries, most, findings.length], [299, 20, 1]);
        assert.match(findings[0].subject, /^w1, .* and 289 more$/);
    });
});
