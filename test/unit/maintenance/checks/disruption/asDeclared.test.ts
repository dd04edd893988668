import assert from "node:assert/strict";
import { DISRUPTION } from "../../../../../maintenance/checks/checks";
import { reasons } from "../../../../../maintenance/checks/evaluate";
import type { DisruptionFacts } from "../../../../../maintenance/ports/disruptionFacts";
import type { EtcdView } from "../../../../../maintenance/ports/etcd";
import { sampleDisruptionFacts } from "./sampleDisruptionFacts";

const ETCD = sampleDisruptionFacts().etcd as EtcdView;
const unknownMember: EtcdView = {
    ...ETCD,
    members: ETCD.members.map((member) => (member.host === "cp3" ? { ...member, host: "" } : member)),
};
const withoutServer = (gone: string): Partial<DisruptionFacts> => ({
    balancers: sampleDisruptionFacts().balancers.map((view) => ({
        ...view,
        servers: view.servers.filter(({ backend, host }) => `${backend}/${host}` !== gone),
    })),
});
const withoutMember = (gone: string): EtcdView => {
    const view = sampleDisruptionFacts().etcd as EtcdView;
    return { ...view, members: view.members.filter(({ host }) => host !== gone) };
};

/** Ways in which the cluster differs from its inventory, each with the expected message. */
const CASES: readonly (readonly [title: string, change: Partial<DisruptionFacts>, words: RegExp])[] = [
    [
        "a healthy member on no host",
        { etcd: unknownMember },
        /etcd: member cp3 is on no host of the inventory: declare its host; only if that host is retired or permanently lost, remove/,
    ],
    [
        "a control plane without a member",
        { etcd: withoutMember("cp3") },
        /cp3: etcd has no member cp3 at .*: run `quorate etcd replace cp3`/,
    ],
    [
        "a VIP without an owner",
        { addressOwners: [] },
        /address 10.89.0.10: no load balancer owns it: read `journalctl -u keepalived`/,
    ],
    [
        "a VIP with several owners",
        { addressOwners: ["lb1", "lb2"] },
        /address 10.89.0.10: lb1 and lb2 own it at once: allow VRRP \(protocol 112\)/,
    ],
    [
        "a load balancer that lacks a server of the inventory",
        withoutServer("k8s-api/cp2"),
        /lb1: HAProxy has no server k8s-api\/cp2: run `pulumi up`/,
    ],
];

describe("a cluster that differs from its inventory", () => {
    for (const [title, change, words] of CASES) {
        it(`${title} blocks a reboot, with advice`, () => {
            const found = reasons(DISRUPTION, { ...sampleDisruptionFacts(change), runId: "run-1", goingDown: ["w1"] });
            assert.match(found.join("\n"), words);
        });
    }

    it("drift on the load balancer being rebooted does not block, because it reloads its configuration at boot", () => {
        const [lb1, lb2] = sampleDisruptionFacts().balancers;
        const [, old] = withoutServer("k8s-api/cp2").balancers!;
        assert.deepEqual(
            reasons(DISRUPTION, {
                ...sampleDisruptionFacts({ balancers: [lb1!, old!] }),
                runId: "r",
                goingDown: ["lb2"],
            }),
            [],
        );
        const unknown = { ...lb2!, unreachable: "no socket", servers: [] };
        const found = reasons(DISRUPTION, {
            ...sampleDisruptionFacts({ balancers: [lb1!, unknown] }),
            runId: "r",
            goingDown: ["w1"],
        });
        assert.equal(found.length, 1);
    });

    it("the VIP is not checked with external load balancers", () => {
        const { inventory } = sampleDisruptionFacts();
        const endpoint = { ...inventory.endpoint, kind: "external" as const };
        const facts = sampleDisruptionFacts({ inventory: { ...inventory, endpoint }, addressOwners: [] });
        assert.deepEqual(reasons(DISRUPTION, { ...facts, runId: "r", goingDown: ["w1"] }), []);
    });
});
