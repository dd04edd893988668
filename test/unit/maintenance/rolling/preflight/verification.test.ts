import assert from "node:assert/strict";
import { assertNothingLeft } from "../../engine/simulation/invariants";
import { Operator } from "./operator";

const failing = (failures: Record<string, string>) => ({ passed: false, seen: Object.values(failures)[0], failures });
const HTTPS = { "w1:443": "https://shop/ through w1:443 gets no response" };
const HTTP = { "w1:80": "http://shop/ through w1:80 returns 404" };

/** Replaces a method of a port with one that gets its result, and then its arguments. */
function alter(port, method: string, change: (result, ...args) => unknown): void {
    const original = port[method];
    port[method] = async (...args) => change(await original(...args), ...args);
}

/** For each thing that a run requires after a change, a fault that only that requirement notices while `isBroken()`. */
const FAULTS = [
    {
        name: "an ingress port that does not respond",
        host: "w1",
        text: /through w1:443 gets no response/,
        plant: ({ hosts }, isBroken) => alter(hosts, "ingressCheck", (proof) => (isBroken() ? failing(HTTPS) : proof)),
    },
    {
        name: "an ingress server that one load balancer has down",
        host: "w1",
        isAfterUncordon: true,
        text: /ingress-http\/w1 is not up on lb2/,
        plant: ({ balancers }, isBroken) =>
            alter(balancers, "ingressServers", (servers) =>
                servers.map((each) => (isBroken() && each.balancer === "lb2" ? { ...each, up: false } : each)),
            ),
    },
    {
        name: "pods that reach no other pod",
        host: "w1",
        text: /its pod does not/,
        plant: ({ hosts }, isBroken) =>
            alter(hosts, "podNetworkCheck", (proof) => (isBroken() ? failing({ pod: "its pod does not" }) : proof)),
    },
    {
        name: "a taint of an unready network",
        host: "w1",
        text: /w1 still has the taint node.kubernetes.io\/network-unavailable/,
        plant: ({ nodes }, isBroken) =>
            alter(nodes, "node", (node) =>
                isBroken() ? { ...node, notReadyTaints: ["node.kubernetes.io/network-unavailable"] } : node,
            ),
    },
    {
        name: "an API server that one load balancer has down",
        host: "cp1",
        text: /k8s-api\/cp1 is not up on lb2/,
        plant: ({ balancers }, isBroken) =>
            alter(balancers, "observe", (views) => {
                const server = views[1].servers.find(({ host, purpose }) => host === "cp1" && purpose === "api");
                if (isBroken()) server.up = false;
                return views;
            }),
    },
    {
        name: "an unhealthy etcd member",
        shape: "lb1 lb2 cp1 cp2 e1* e2* e3* w1+ w2+",
        host: "e2",
        text: /etcd on e2: corrupt/,
        plant: ({ etcd }, isBroken) =>
            alter(etcd, "view", (view) => {
                if (isBroken()) view.members.find(({ host }) => host === "e2").unhealthy = "corrupt";
                return view;
            }),
    },
    {
        name: "a frontend without a listener",
        host: "lb2",
        text: /nothing listens for https/,
        plant: ({ balancers }, isBroken) =>
            alter(balancers, "unserved", (found) => (isBroken() ? [...found, "nothing listens for https"] : found)),
    },
];

describe("the verification after a host's change", () => {
    let operator: Operator;
    afterEach(() => operator.close());
    const hasBooted = (host: string) => operator.world.hosts.get(host).boots > 0;
    const isLocked = () => Boolean(operator.world.lease?.holder);

    async function exits(expected: number | number[], line: string) {
        const result = await operator.quorate(line);
        assert.ok([expected].flat().includes(result.code), `${line} exits with ${result.code}:\n${result.text}`);
        return result;
    }

    for (const { name, shape, host, text, plant, isAfterUncordon } of FAULTS)
        describe(name, () => {
            let isFixed: boolean;
            const start = (isBroken: () => boolean) => {
                [operator, isFixed] = [new Operator(shape), false];
                operator.inject((ports) => plant(ports, () => !isFixed && isBroken()));
            };

            for (const line of [`reboot --host ${host}`, `upgrade --host ${host} --reboot always`])
                it(`is a warning of ${line}, and keeps no host out of service`, async () => {
                    start(() => true);
                    const warning = new RegExp(`warning: the check \\S+ fails for ${host}: .*${text.source}`);
                    assert.match((await exits(0, `${line} --dry-run`)).text, warning);
                    // A fault that `quorate status` reports makes the cluster unhealthy afterwards, too.
                    const { seconds } = await exits([0, 4], line);
                    assert.ok(hasBooted(host) && seconds < 240, `${seconds} s`);
                    assertNothingLeft(operator.world);
                    assert.ok(!isLocked());
                });

            it("is not required by undrain either", async () => {
                start(() => true);
                await exits(0, `drain ${host}`);
                await exits([0, 4], `undrain ${host}`);
                assert.deepEqual(operator.world.drains, {});
            });

            it("is a refusal with --strict", async () => {
                start(() => true);
                assert.match((await exits(4, `reboot --host ${host} --strict`)).error, text);
                assert.ok(!hasBooted(host) && !isLocked());
            });

            it("stops the run if the reboot causes it; abort then releases the lock, and undrain returns the host", async () => {
                start(() => hasBooted(host));
                assert.match((await exits(1, `reboot --host ${host}`)).error, text);
                assert.ok(isLocked());
                const { seconds, text: aborted } = await exits(1, "abort");
                assert.ok(!isLocked() && seconds < 60, `${seconds} s`);
                assert.deepEqual(Object.keys(operator.world.drains ?? {}), isAfterUncordon ? [] : [host]);
                isFixed = true;
                if (!isAfterUncordon) await exits(0, /fix it and run `quorate (.*?)`/.exec(aborted)[1]);
                assertNothingLeft(operator.world);
                assert.deepEqual(operator.world.faults ?? {}, {});
                await exits(0, "reboot --host w2");
            });
        });

    it("is still required of the port that worked before", async () => {
        operator = new Operator();
        operator.inject(
            ({ hosts }) => (hosts.ingressCheck = async () => failing({ ...HTTPS, ...(hasBooted("w1") && HTTP) })),
        );
        assert.match((await exits(1, "reboot --host w1")).error, /through w1:80 returns 404/);
    });

    it("is still required after a failure that the trial's retry outlasts", async () => {
        operator = new Operator();
        let calls = 0;
        const isBroken = () => calls++ === 0 || hasBooted("w1");
        operator.inject((ports) => FAULTS[0].plant(ports, isBroken));
        assert.doesNotMatch((await exits(1, "reboot --host w1")).text, /warning: the check/);
    });

    it("excludes the pods of a node that does not respond, and keeps requiring the others", async () => {
        operator = new Operator();
        const before = { pods: ["shop/app-w2"], silentNodes: ["w3"], dns: true };
        const required = [];
        operator.inject(({ hosts }) => {
            hosts.reachable = async () => before;
            alter(hosts, "podNetworkCheck", (proof, _, limit) => (required.push(limit), proof));
        });
        assert.match((await exits(0, "reboot --host w1")).text, /warning: pods on w3 do not respond to w1/);
        assert.deepEqual(required.at(-1), before);
    });

    it("can be accepted as a fault after an abort", async () => {
        operator = new Operator();
        operator.inject((ports) => FAULTS[0].plant(ports, () => hasBooted("w1")));
        await exits(1, "reboot --host w1");
        const { text } = await exits(1, "abort");
        await exits(1, "undrain w1");
        await exits(0, /accept the fault with `quorate (.*?)`/.exec(text)[1]);
        assertNothingLeft(operator.world);
    });

    it("is still required of an accepted host, unless it has stopped the run", async () => {
        operator = new Operator();
        operator.inject((ports) => FAULTS[2].plant(ports, () => hasBooted("cp1")));
        await exits(1, "reboot --host cp1");
        const { text } = await exits(1, "abort");
        operator.inject((ports) => FAULTS[4].plant(ports, () => true));
        assert.match((await exits(1, /accept the fault with `quorate (.*?)`/.exec(text)[1])).text, FAULTS[4].text);
        assert.deepEqual(Object.keys(operator.world.drains), ["cp1"]);
    });

    it("is still required if it could not be tried", async () => {
        operator = new Operator();
        operator.inject(({ hosts }) => (hosts.ingressCheck = () => Promise.reject(new Error("connection reset"))));
        const { text } = await exits(1, "reboot --host w1");
        assert.match(text, /warning: .*connection reset; it could not be tried, and is still required/);
    });

    describe("and quorate abort", () => {
        const rejected = () => Promise.reject(new Error("denied by a webhook"));
        beforeEach(() => (operator = new Operator()));

        it("gives a rollback a second attempt before it abandons the host", async () => {
            operator.inject(({ hosts, nodes }) => {
                hosts.stopApiServer = () => Promise.reject(new Error("disk full"));
                nodes.uncordon = rejected;
            });
            await exits(1, "reboot --host cp1");
            assert.match((await exits(1, "abort")).error, /undo-cordon.*again, which releases the lock even if/);
            assert.ok(isLocked());
            await exits(1, "abort");
            assert.deepEqual([isLocked(), Object.keys(operator.world.drains)], [false, ["cp1"]]);
        });

        it("stops later runs until the fault is accepted, and then still the peers of the abandoned host", async () => {
            operator.world.hosts.get("cp1").trouble = "never-back";
            await exits(1, "reboot --host cp1");
            assert.doesNotMatch((await exits(1, "abort")).text, /--accept-faults/);
            assert.match((await exits(4, "reboot --host cp2")).error, /cp1 was drained by quorate abort.*phase reboot/);
            const { error } = await exits(4, "reboot --host w1");
            assert.match(error, /not recovered since run \S+ cp1 is out of service, because the reboot failed/);
            await exits(0, `reboot --host w1 ${/`(--accept-faults \S+)`/.exec(error)[1]}`);
            await exits(0, "reboot --host w2");
            await exits(4, "reboot --host cp2");
        });

        it("records no host as drained whose hook keeps failing after its return", async () => {
            await exits(1, "reboot --host w1 --hook-after false");
            await exits(1, "abort");
            assert.deepEqual([isLocked(), operator.world.drains], [false, undefined]);
        });

        it("releases the lock although the API rejects the record and the removal of taints", async () => {
            operator.world.hosts.get("w1").trouble = "never-back";
            await exits(1, "reboot --role worker");
            operator.inject(({ drains, nodes }) => (drains.write = nodes.setAvoided = rejected));
            const { text } = await exits(1, "abort");
            assert.match(text, /could not be recorded as drained \(denied by a webhook\)/);
            assert.match(text, /kubectl taint nodes --all quorate.dev\/reboot-pending-/);
            assert.ok(!isLocked());
        });
    });
});
