import assert from "node:assert/strict";
import { parseStoredState } from "../../../../../maintenance/adapters/host/restoreOutput";
import { balancerServers } from "../../../../../maintenance/checks/balancerServers";
import { hostsReachable } from "../../../../../maintenance/checks/hostsReachable";
import { sharedFacts } from "../../../../../maintenance/checks/facts/sharedFacts";
import { tryQuery, queryFailed } from "../../../../../maintenance/checks/facts/queryResult";
import { gatherFacts } from "../../../../../maintenance/checks/facts/gatherFacts";
import { Duration } from "../../../../../model/duration";
import { fakeClock } from "../../../../fakes/fakeClock";
import { observationPorts } from "../../../../fakes/observationPorts";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { healthyFacts, observation } from "../../../../fakes/sampleFacts";

const TIMEOUT = Duration.milliseconds(200);
const never = () => new Promise<never>(() => undefined);

function gather(ports, timeout = TIMEOUT) {
    return gatherFacts(sampleInventory(), ports, { timeout, clock: fakeClock() });
}

const withNodes = (ports, list) => ({
    ...ports,
    at: (url) => ({ ...ports.at(url), nodes: { list: () => list(url) } }),
});

describe("gathering facts", () => {
    const inventory = sampleInventory();

    it("queries every host, member, server and load balancer", async () => {
        const facts = healthyFacts(inventory);
        assert.deepEqual(await gather(observationPorts(inventory, facts)), facts);
    });

    it("starts to watch etcd's disk before other queries take a member's SSH sessions", async () => {
        const ports = observationPorts(inventory, healthyFacts(inventory));
        const started = [];
        for (const [name, query] of Object.entries(ports.hosts))
            ports.hosts[name] = (host) => (host === "cp1" && started.push(name), query(host));
        await gather(ports);
        assert.deepEqual(started.slice(0, 2), ["services", "etcdDisk"]);
    });

    it("excuses an ingress server that is down only if its node is known to have no pod", async () => {
        const ports = observationPorts(inventory, healthyFacts(inventory));
        const { servers } = ports.balancers;
        ports.balancers.servers = async (balancer) =>
            (await servers(balancer)).map((each) =>
                each.backend === "ingress-http" && each.name === "cp3" ? { ...each, operational: "down" } : each,
            );
        const problems = async (movableIngress) => {
            ports.services = { movableIngress };
            const facts = await gather(ports, Duration.seconds(30));
            return balancerServers.findings({ ...sharedFacts({ inventory, facts }), goingDown: [] }).length;
        };
        const podOn = (node) => async () => [{ backend: "ingress-http", pods: [{ node, ready: true }] }];
        assert.equal(await problems(podOn("cp1")), 0);
        assert.equal(await problems(podOn("cp3")), 2);
        assert.equal(await problems(() => Promise.reject(new Error("timed out"))), 2);
    });

    it("keeps the error of a failed query", async () => {
        const { facts } = observation(({ units, controlPlaneServices, hostnames, packetFilters, etcd }) => ({
            packetFilters: { ...packetFilters, w1: queryFailed("no SSH") },
            hostnames: { ...hostnames, w1: queryFailed("no SSH") },
            controlPlaneServices: { ...controlPlaneServices, w1: queryFailed("no SSH") },
            units: { ...units, w1: queryFailed("no SSH") },
            etcd: { ...etcd, health: { ...etcd.health, cp2: queryFailed("exit status 1") } },
        }));
        assert.deepEqual(await gather(observationPorts(inventory, facts)), facts);
    });

    it("reports why a damaged host lock cannot be parsed", async () => {
        const ports = observationPorts(inventory, healthyFacts(inventory));
        ports.hosts.hostLock = async (host) => parseStoredState('claim {"id":\n', host).claim;
        assert.match((await gather(ports)).hostLocks.cp1.value, /is damaged/);
    });

    it("is not held up by hosts that never respond", async () => {
        const ports = observationPorts(inventory, healthyFacts(inventory));
        const services = (host) => (host === "cp1" ? never() : ports.hosts.services(host));
        const stuck = { ...withNodes(ports, never), hosts: { ...ports.hosts, services } };
        const started = Date.now();
        const facts = await gather(stuck);
        assert.ok(Date.now() - started < 5000);
        assert.deepEqual(facts.units.cp1, queryFailed("no response within 200ms"));
        assert.equal(facts.units.cp2?.answered, true);
        assert.deepEqual(facts.kubernetes, queryFailed("no response within 200ms"));
    });

    it("does not report a busy host as unreachable because one of its queries was late", async () => {
        const facts = healthyFacts(inventory);
        const ports = observationPorts(inventory, facts);
        const late = new Set(["lb1", "cp1", "w2"]);
        const services = (host) => (late.delete(host) ? never() : ports.hosts.services(host));
        assert.deepEqual(await gather({ ...ports, hosts: { ...ports.hosts, services } }), facts);
    });

    it("waits only once for a host that responds to nothing, and mentions --timeout", async () => {
        const ports = observationPorts(inventory, healthyFacts(inventory));
        const queried = [];
        for (const port of [ports.hosts, ports.certificates])
            for (const [name, query] of Object.entries(port))
                port[name] = (host) => (host === "w2" && queried.push(name) ? never() : query(host));
        const facts = await gather(ports);
        assert.equal(queried.filter((name) => name === "services").length, 1);
        assert.match(hostsReachable.findings(sharedFacts({ inventory, facts }))[0].next, /raise --timeout/);
    });

    it("queries a control plane for the nodes if the endpoint is down", async () => {
        const ports = observationPorts(inventory, healthyFacts(inventory));
        const servers: string[] = [];
        const facts = await gather(
            withNodes(ports, async (server) => {
                servers.push(server);
                if (server !== "https://10.89.0.23:6443") throw new Error("connection refused");
                return ports.nodes.list();
            }),
        );
        assert.equal(facts.kubernetes.answered, true);
        assert.equal(servers[0], "https://10.89.0.10:6443");
        assert.equal(servers.length, 4);
    });

    it("does not wait a second time for API servers that are not ready", async () => {
        const down = queryFailed<never>("timed out");
        const { facts } = observation(({ apiServers }) => ({
            apiServers: { ...apiServers, direct: { cp1: down, cp2: down, cp3: down } },
        }));
        const ports = observationPorts(inventory, facts);
        const servers: string[] = [];
        await gather(withNodes(ports, (at) => (servers.push(at), never())));
        assert.deepEqual(servers, ["https://10.89.0.10:6443"]);
    });

    it("reports the endpoint's error if no control plane responds either", async () => {
        const ports = observationPorts(inventory, healthyFacts(inventory));
        const facts = await gather(withNodes(ports, (server) => Promise.reject(new Error(`refused by ${server}`))));
        assert.deepEqual(facts.kubernetes, queryFailed("refused by https://10.89.0.10:6443"));
    });
});

describe("a failed query", () => {
    it("reports every cause of an aggregate error", async () => {
        const several = new AggregateError([new Error("::1 refused"), new Error("127.0.0.1 refused")]);
        assert.deepEqual(
            await tryQuery(() => Promise.reject(several), TIMEOUT),
            queryFailed("::1 refused; 127.0.0.1 refused"),
        );
    });

    it("reports a failed command in one line, with the tail of its output", async () => {
        const failed = new Error(
            'cp1: etcdctl member list failed with exit status 1:\n{"level":"warn"}\nError: context deadline exceeded',
        );
        assert.deepEqual(
            await tryQuery(() => Promise.reject(failed), TIMEOUT),
            queryFailed("cp1: etcdctl member list failed with exit status 1: Error: context deadline exceeded"),
        );
    });
});
