import assert from "node:assert/strict";
import { drainRecordSchema } from "../../../../../maintenance/ports/drains";
import { Operator } from "./operator";
import { addObjects } from "../../../../fakes/memoryReads";
import { ownerObject } from "../../../../fakes/podObjects";

const KURED = { kind: "kured", namespace: "kube-system", name: "kured" };
const DISABLED = "kubelet would not start at boot: run `systemctl enable kubelet`";
const DRAINED = { by: "ann", reason: "", since: "2026-11-20T12:00:00Z", runId: "run-0", bootId: "0" };
const refused = () => Promise.reject(new Error("connection refused"));

const commands = (host: string) => ({
    reboot: `reboot --host ${host}`,
    upgrade: `upgrade --host ${host} --reboot always`,
    drain: `drain ${host}`,
    certs: `certs renew --host ${host}`,
});

const firingAlert = ({ world }: Operator) => (world.blockers = () => [{ name: "DiskFull", labels: {} }]);
const earlierFault = (operator: Operator) => {
    const workloads = [{ host: "w2", namespace: "shop", owner: "Deployment/web", readyBefore: 2 }];
    operator.world.faults = { "run-0": { nodes: [], workloads } };
    operator.inject(({ reads }) => addObjects(reads, "apps/v1/deployments", [ownerObject("web", 2, 0)]));
};

/** Each safeguard with a fault that only it finds, and the commands that it applies to. */
const STAGES = [
    {
        name: "an unhealthy cluster",
        plant: ({ world }) => (world.hosts.get("cp2").cordonedBy = "run-0"),
        refusal: /cp2: .*cordoned/,
    },
    {
        name: "a service that would not start again",
        plant: (operator) =>
            operator.inject(
                ({ hosts }) => (hosts.rebootObstacles = async () => ({ problems: ["bad haproxy.cfg"], warnings: [] })),
            ),
        refusal: /cp1: bad haproxy\.cfg/,
        except: ["certs"],
    },
    {
        name: "a drained peer",
        plant: ({ world }) =>
            (world.drains = drainRecordSchema.parse({ cp2: { ...DRAINED, unready: [], downIn: [], notes: {} } })),
        refusal: /no second control plane can be taken out of service, because cp2 was drained.*quorate undrain cp2/,
    },
    {
        name: "downtime",
        shape: "lb1 cp1* cp2* cp3* w1+ w2 w3",
        host: "w1",
        refusal: /ingress through ingress-http is down while w1 restarts.*--accept-downtime/,
        except: ["certs"],
    },
    {
        name: "a fault of an earlier run",
        plant: earlierFault,
        refusal: /not recovered since run run-0: Deployment shop\/web.*--accept-faults run-0/,
        except: ["certs"],
    },
    { name: "a firing alert", plant: firingAlert, refusal: /gate alerts is blocked by DiskFull.*--ignore-gate alerts/ },
    {
        name: "a pod network that cannot be probed",
        inventory: { network: { mode: "none" } },
        plant: (operator) => operator.inject(({ hosts }) => (hosts.reachable = refused)),
        refusal: /the pod network of cp1 cannot be probed: connection refused/,
        except: ["certs"],
    },
];

describe("the preflight", () => {
    let operator: Operator;
    afterEach(() => operator.close());

    /** Returns the refusal, after checking that no host was touched and that the cluster is not locked. */
    async function refusalOf(line: string): Promise<string> {
        const { code, error, text } = await operator.quorate(line);
        assert.equal(code, 4, text);
        assert.doesNotMatch(text, /starting this plan/);
        assert.ok(!operator.world.lease?.holder, "the lock is held");
        return error;
    }

    for (const { name, shape, inventory, host = "cp1", plant, refusal, except = [] } of STAGES)
        for (const [command, line] of Object.entries(commands(host)).filter(([key]) => !except.includes(key)))
            it(`refuses ${command} for ${name}, also in a dry run`, async () => {
                operator = new Operator(shape, inventory);
                plant?.(operator);
                assert.match(await refusalOf(`${line} --dry-run`), refusal);
                assert.match(await refusalOf(line), refusal);
            });

    for (const line of Object.values(commands("w1")).slice(0, 3))
        it(`only warns of a setting that the next boot would reset, in ${line}`, async () => {
            operator = new Operator();
            const found = { problems: [], warnings: ["br_netfilter is loaded by hand"] };
            operator.inject(({ hosts }) => (hosts.rebootObstacles = async () => found));
            const { code, text } = await operator.quorate(line);
            assert.equal(code, 0, text);
            assert.match(text, /warning: w1: br_netfilter is loaded by hand/);
        });

    it("refuses a change of the whole cluster while a control plane is drained", async () => {
        operator = new Operator();
        STAGES[2].plant(operator);
        operator.inject(({ addons }) => {
            const { cluster } = addons;
            addons.cluster = async (host) => ({ ...(await cluster(host)), images: { coredns: "coredns:previous" } });
        });
        assert.match(await refusalOf("upgrade --host w1"), STAGES[2].refusal);
    });

    it("refuses a downtime of a certificate renewal", async () => {
        operator = new Operator("lb1 cp1* e1* w1+ w2+");
        assert.match(await refusalOf("certs renew --host e1"), /--accept-downtime/);
    });

    it("refuses to renew the only control plane's certificates until the downtime is accepted", async () => {
        operator = new Operator("lb1 lb2 cp1* w1+ w2+");
        assert.match(await refusalOf("certs renew"), /API is down while cp1 restarts.*pass --accept-downtime/s);
        for (const line of ["certs renew --host w1", "certs renew --accept-downtime"]) {
            const { code, text } = await operator.quorate(line);
            assert.equal(code, 0, text);
        }
    });

    for (const line of Object.values(commands("cp1")).slice(0, 3))
        for (const installer of [undefined, "kubeadm"])
            for (const options of ["", " --dry-run"])
                it(`reports kured, a disabled kubelet and an alert in one refusal of ${line}${options}, on ${installer ?? "quorate"}'s cluster`, async () => {
                    operator = new Operator(undefined, { installer });
                    firingAlert(operator);
                    operator.inject(({ nodes, hosts }) => {
                        nodes.rebooters = async () => [KURED];
                        hosts.rebootObstacles = async (_, boots) => ({
                            problems: boots ? [DISABLED] : [],
                            warnings: [],
                        });
                    });
                    const lines = (await refusalOf(line + options)).split("\n");
                    const lineWith = (text: string) => lines.filter((each) => each.includes(text));
                    const isWarning = (text: string) => lineWith(text).map((each) => each.startsWith("  warning: "));
                    assert.deepEqual(isWarning("patch daemonset kured"), [false]);
                    assert.deepEqual(isWarning(`cp1: ${DISABLED}`), [line.startsWith("drain")]);
                    assert.deepEqual(isWarning("--ignore-gate alerts"), [false]);
                });

    it("reports the other findings of an upgrade that cannot be planned", async () => {
        operator = new Operator(undefined, { release: undefined });
        firingAlert(operator);
        assert.match(
            await refusalOf("upgrade"),
            /have not recorded their active release: run `pulumi up`.*\n.*DiskFull/,
        );
    });

    it("reports a failed query as a finding, together with the others", async () => {
        operator = new Operator();
        firingAlert(operator);
        operator.inject(({ faultRecord }) => (faultRecord.read = refused));
        const refusal = await refusalOf("reboot --host w1");
        assert.match(refusal, /the faults of earlier runs could not be checked \(connection refused\).*\n.*DiskFull/);
    });

    for (const line of Object.values(commands("lb2")).slice(0, 3))
        it(`reports an unreachable host once, with advice, for ${line}`, async () => {
            operator = new Operator();
            operator.world.hosts.get("lb2").upAt = Infinity;
            operator.inject(({ hosts }) => (hosts.packageState = hosts.rebootObstacles = refused));
            const lines = (await refusalOf(line)).split("\n").filter((each) => each.includes("lb2: "));
            assert.equal(lines.length, 1, lines.join("\n"));
            assert.match(lines[0], /lb2: no answer: (check its power|only a running host)/);
        });

    it("only warns if a host's packages cannot be read, but refuses if its services cannot", async () => {
        operator = new Operator();
        operator.inject(({ hosts }) => (hosts.packageState = refused));
        const { code, text } = await operator.quorate("reboot --host w1 --dry-run");
        assert.deepEqual([code, /warning: w1: its packages could not be checked/.test(text)], [0, true], text);
        operator.inject(({ hosts }) => (hosts.rebootObstacles = refused));
        assert.match(await refusalOf("reboot --host w1"), /w1: its next boot could not be checked.*--timeout/);
    });

    it("is followed by another health check if a download takes long", async () => {
        operator = new Operator();
        const { world } = operator;
        world.releases.hosts.w1.updates = ["openssl"];
        operator.inject(({ packages }) => {
            packages.download = async () => {
                world.now += 600_000;
                world.hosts.get("w2").readyAt = Infinity;
            };
        });
        const { code, text } = await operator.quorate("upgrade --host w1 --packages all");
        assert.equal(code, 4, text);
        assert.doesNotMatch(text, /withdraw-ingress/);
    });

    for (const [title, gate, order] of [
        [
            "a pod gate that closes during a long download defers that host",
            { pods: { namespace: "batch" } },
            "w1 w2 w1",
        ],
        [
            "an alert that fires during a long download is waited for",
            { alertmanager: { url: "http://127.0.0.1:9093" } },
            "w1 w1 w2",
        ],
    ])
        it(title, async () => {
            operator = new Operator(undefined, { healthChecks: [{ name: "own", timeout: "30m", ...gate }] });
            const { world } = operator;
            const downloads = [];
            let blockedUntil = 0;
            world.blockers = () => (world.now < blockedUntil ? [{ name: "pod batch/report", node: "w1" }] : []);
            for (const name of ["w1", "w2"]) world.releases.hosts[name].updates = ["openssl"];
            operator.inject(({ packages, nodes }) => {
                const [{ download }, { cordon }] = [packages, nodes];
                packages.download = (name, ...rest) => {
                    if (downloads.push(name) === 1) blockedUntil = (world.now += 600_000) + 600_000;
                    return download(name, ...rest);
                };
                nodes.cordon = (name, ...rest) => {
                    assert.ok(name !== "w1" || world.now >= blockedUntil, "w1 was cordoned while the gate was closed");
                    return cordon(name, ...rest);
                };
            });
            const { code, text } = await operator.quorate("upgrade --host w1 --host w2 --packages all");
            assert.deepEqual([code, downloads.join(" ")], [0, order], text);
        });

    it("does not add the wait for an earlier fault to the wait for a healthy cluster", async () => {
        operator = new Operator();
        earlierFault(operator);
        operator.world.hosts.get("cp2").readyAt = Infinity;
        const { error, seconds } = await operator.quorate("reboot --host w1 --dry-run");
        assert.match(error, /cp2: [^]*not recovered since run run-0/);
        assert.ok(seconds < 42, `${seconds} s`);
    });

    it("probes the pod network only if everything else passes", async () => {
        operator = new Operator(undefined, { network: { mode: "none" } });
        firingAlert(operator);
        const probed: string[] = [];
        operator.inject(({ hosts }) => (hosts.reachable = hosts.podNetworkCheck = (host) => probed.push(host)));
        await refusalOf("reboot --host w1");
        assert.deepEqual(probed, []);
    });
});
