import assert from "node:assert/strict";
import { keepalivedInventory } from "../../../../fakes/endpoint";
import { kubeVipInventory } from "../../../../fakes/kubeVip";
import { assertNothingBroken, changeable } from "../../engine/simulation/invariants";
import { hang, withPower } from "../../engine/simulation/simPower";
import { Operator } from "./operator";

const DEFAULT = "lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3+";
const WITHOUT_BALANCERS = "cp1* cp2* cp3* w1 w2 w3";
const PATCH = "upgrade --packages all";
const endpointOf = ({ installer, endpoint, loadBalancers, kubeVip }) => ({
    installer,
    endpoint,
    loadBalancers,
    kubeVip,
});

/** `safe` are the hosts that can be taken down without the dead one. */
const CASES = [
    { dead: "w1", safe: "lb1 lb2 cp1 cp2 cp3 w2 w3" },
    { dead: "cp1", safe: "lb1 lb2 w1 w2 w3", why: /no second control plane .* because cp1 was fenced/ },
    {
        dead: "lb1",
        safe: "cp1 cp2 cp3 w1 w2 w3",
        why: /lb2 is the last load balancer in service, because lb1 was fenced/,
    },
    { dead: "lb1", shape: "lb1 lb2 lb3 cp1* cp2* cp3* w1+ w2+", safe: "lb2 lb3 cp1 cp2 cp3 w1 w2" },
    {
        dead: "w1",
        shape: "lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3 w4",
        safe: "lb1 lb2 cp1 cp2 cp3 w3 w4",
        why: /ingress .* is down while w2 restarts/,
    },
    {
        dead: "e1",
        shape: "lb1 lb2 e1* e2* e3* cp1 cp2 w1+ w2+",
        safe: "lb1 lb2 cp1 cp2 w1 w2",
        why: /no second etcd member/,
    },
    { dead: "w1", shape: "lb1 lb2 w1* cp1* cp2* w2+ w3+", safe: "lb1 lb2 w2 w3", why: /no second etcd member/ },
    ...Object.entries({
        "its own load balancers": {},
        "keepalived alone": endpointOf(keepalivedInventory()),
        "kube-vip": endpointOf(kubeVipInventory({ kubeVip: { controlPlane: true, services: false } })),
        "an external load balancer": endpointOf(kubeVipInventory({})),
    }).map(([behind, inventory]) => ({
        dead: "cp1",
        shape: WITHOUT_BALANCERS,
        behind,
        inventory,
        safe: "w1 w2 w3",
        why: /no second control plane/,
    })),
];

describe("maintenance with a dead host @slow", function () {
    this.timeout(60_000);
    let operator: Operator;
    afterEach(() => operator.close());

    /** Gives every host an update, and kills one host: it fails every command, and others have taken over its roles. */
    function kill(name: string, shape = DEFAULT, inventory = {}): void {
        operator = new Operator(shape, inventory);
        const { world } = operator;
        for (const each of Object.values(world.releases.hosts)) each.updates = ["openssl"];
        Object.assign(world.hosts.get(name), { upAt: Infinity, readyAt: Infinity, isOff: true });
        const firstOtherHost = (hosts) => hosts.map(({ host }) => host).find((host) => host !== name);
        world.leader = firstOtherHost(world.inventory.etcd.members);
        world.addressOwner = firstOtherHost(world.inventory.loadBalancers) ?? "cp2";
        for (const pod of world.pods.values()) if (pod.node === name) pod.node = "w3";
        operator.inject(({ hosts, kubelets, certificates, packages, releases, addons }) => {
            for (const port of [hosts, kubelets, certificates, packages, releases, addons])
                for (const [method, call] of Object.entries(port))
                    port[method] = (...args) =>
                        args[0] === name ? Promise.reject(new Error("no route")) : call(...args);
        });
    }

    const fence = (name: string) => exits(0, `fence ${name} --is-off --yes`);

    async function exits(wanted: number, line: string): Promise<string> {
        const before = changeable(operator.world);
        const { code, text } = await operator.quorate(line);
        assert.equal(code, wanted, `${line}: ${text}`);
        if (code !== 0) assert.equal(changeable(operator.world), before);
        return text;
    }

    /** Runs a command on all hosts, or else on those that its refusal advises. */
    async function runOnSafeHosts(line: string, why?: RegExp): Promise<void> {
        if (why === undefined) return void (await exits(0, line));
        const refusal = await exits(4, line);
        assert.match(refusal, why);
        await exits(0, `${line} ${/select only them: (--\w+ \S+)/.exec(refusal)?.[1]}`);
    }

    const hostsWhere = (holds) => [...operator.world.hosts].flatMap(([name, host]) => (holds(host, name) ? name : []));

    for (const { dead, shape = DEFAULT, behind, inventory, safe, why } of CASES)
        it(`patches and reboots ${safe} without ${dead} of ${shape}${behind ? `, behind ${behind}` : ""}`, async () => {
            kill(dead, shape, inventory);
            await fence(dead);
            await runOnSafeHosts(PATCH, why);
            await runOnSafeHosts("reboot", why);
            const { world } = operator;
            assert.equal(hostsWhere((_, name) => world.releases.hosts[name].updates.length === 0).join(" "), safe);
            assert.equal(hostsWhere(({ boots }) => boots > 0).join(" "), safe);
            assertNothingBroken(world);
        });

    for (const dead of ["w1", "cp1", "lb1"])
        it(`names the command that declares ${dead} dead, after which every run works`, async () => {
            kill(dead);
            const lines = ["reboot", PATCH, "certs renew"].map((line) => `${line} --host ${dead},w2`);
            for (const line of [...lines, `drain ${dead}`])
                assert.match(await exits(4, line), new RegExp(`\`quorate fence ${dead} --is-off\``), line);
            await fence(dead);
            for (const line of ["reboot --host w2", "certs renew --host w2", "drain w2", "undrain w2"])
                await exits(0, line);
            assertNothingBroken(operator.world);
        });

    it("also offers a repair for a host with power settings", async () => {
        kill("cp1");
        const { inventory } = operator.world;
        const power = { agent: "/usr/sbin/fence_redfish", options: { ip: "bmc-1" } };
        operator.world.inventory = { ...inventory, hosts: inventory.hosts.map((host) => ({ ...host, power })) };
        assert.match(await exits(4, "reboot"), /`quorate fence cp1` to continue without it, or `quorate repair cp1`/);
    });

    it("advises bringing back the dead one of two ingress workers before it offers downtime", async () => {
        kill("w1", "lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3");
        const text = await exits(4, "reboot --host w2");
        assert.match(text, /w1 is down .*skipped.*`quorate fence w1 --is-off`/);
        assert.match(text, /while w2 restarts.*: bring w1 back first, or pass --accept-downtime/);
        withPower(operator.world);
        assert.match(
            await exits(4, "reboot --host w2"),
            /bring w1 back first \(if it is dead, run `quorate repair w1`\)/,
        );
    });

    it("advises a repair after which the other ingress worker reboots", async () => {
        operator = new Operator("lb1 lb2 cp1* cp2* cp3* w1+ w2+ w3");
        hang(withPower(operator.world), "w1");
        const [, advised] = /refused.*`quorate (repair w1)`/.exec(await exits(4, "reboot --host w2")) ?? [];
        await exits(0, `${advised} --yes`);
        await exits(0, "reboot --host w2");
    });

    it("names that command for --out-of-service with another host than a worker", async () => {
        kill("cp1");
        assert.match(await exits(2, "reboot --out-of-service cp1"), /`quorate fence cp1 --is-off`/);
    });

    it("renews the certificates of the hosts that are safe", async () => {
        kill("cp1");
        await fence("cp1");
        const { now } = operator.world;
        await runOnSafeHosts("certs renew", /no second control plane/);
        assert.equal(hostsWhere(({ certificatesEnd }) => certificatesEnd > now).join(" "), "w1 w2 w3");
    });

    it("never takes down the last of three load balancers", async () => {
        kill("lb1", "lb1 lb2 lb3 cp1* cp2* cp3* w1+ w2+");
        await fence("lb1");
        await exits(0, "drain lb2");
        for (const line of ["drain lb3", "reboot --host lb3 --accept-downtime"])
            assert.match(await exits(4, line), /lb3 is the last load balancer in service/);
    });

    for (const [lacking, change] of Object.entries({
        "its backends": ({ backends }) => ({ backends: backends.filter(({ purpose }) => purpose === "ingress") }),
        keepalived: () => ({ kind: "hand-written" }),
    }))
        it(`does not count on a third load balancer that lacks ${lacking}`, async () => {
            kill("lb1", "lb1 lb2 lb3 cp1* cp2* cp3* w1+ w2+");
            const third = operator.world.inventory.loadBalancers[2];
            Object.assign(third, change(third));
            await fence("lb1");
            assert.match(await exits(4, "reboot --host lb2"), /lb2 is the last load balancer in service/);
        });

    describe("in another zone", () => {
        beforeEach(async () => {
            kill("w1", "lb1 lb2 cp1*+ cp2*+ cp3*+ w1 w2 w3 w4", {
                healthChecks: [{ name: "jobs", pods: { namespace: "batch" } }],
            });
            for (const [index, zone] of [..."abbc"].entries()) operator.world.hosts.get(`w${index + 1}`).zone = zone;
            await fence("w1");
        });

        it("reboots the other zones, although a pod gate matches a pod of the dead host", async () => {
            operator.world.blockers = () => [{ name: "pod batch/report", node: "w1" }];
            await exits(0, "reboot --role worker");
            assert.equal(hostsWhere(({ boots }) => boots > 0).join(" "), "w2 w3 w4");
        });

        it("takes no second copy of the dead host's data down", async () => {
            for (const node of ["w1", "w2", "w4"])
                operator.world.pods.set(node, {
                    uid: node,
                    owner: "db",
                    storage: true,
                    pinnedTo: node,
                    node,
                    readyAt: 0,
                });
            assert.match(await exits(4, "reboot --role worker"), /w1 is degraded/);
        });
    });
});
