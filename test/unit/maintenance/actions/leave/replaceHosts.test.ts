import assert from "node:assert/strict";
import { leavingInventory } from "../../../../../maintenance/actions/leave/affectedCluster";
import { replaceHosts } from "../../../../../maintenance/actions/leave/replaceHosts";
import type { StoredHostState } from "../../../../../maintenance/adapters/host/storedHostState";
import type { HostLeaveRequest, LeavingHost } from "../../../../../model/leaveRequest";
import { LeaveCluster } from "../../../../fakes/leaveCluster";
import { sampleInventory } from "../../../../fakes/sampleCluster";

describe("the removal of replaced machines", () => {
    let cluster: LeaveCluster;
    let removed: HostLeaveRequest[];
    beforeEach(() => {
        cluster = new LeaveCluster();
        removed = [];
    });

    const movedReplacement = (name: string) => ({
        host: cluster.host(name),
        successor: { ...cluster.host(name), address: "10.89.0.99" },
    });
    const inPlaceReplacement = (name: string) => ({ host: cluster.host(name), successor: cluster.host(name) });

    /** @param state the state of each successor, apart from its ownership marker */
    function replace(
        replacements: ReturnType<typeof movedReplacement>[],
        state: Partial<StoredHostState> = {},
        status = 0,
    ) {
        const storedState = async (host: LeavingHost): Promise<StoredHostState> => {
            if (!replacements.some(({ successor }) => successor === host)) return cluster.looks.storedState(host);
            const mark = { cluster: "sample", host: host.name, founding: cluster.identity.foundingId };
            return { mark, caHash: "", servers: [], joinedAs: [], isFormed: false, found: [], ...state };
        };
        const request = { purpose: "replace" as const, cluster: cluster.identity, controlPlanes: [], replacements };
        return replaceHosts({ ...request, disposable: ["shop/*"] }, storedState, async (departure) => {
            removed.push(departure);
            return status;
        });
    }

    it("contacts a machine at its previous address, unless its successor has that address", async () => {
        await replace([inPlaceReplacement("cp2"), movedReplacement("cp3")]);
        assert.deepEqual(
            removed.map(({ host, gone, successor }) => [host.address, gone, successor]),
            [
                ["10.89.0.22", true, undefined],
                ["10.89.0.23", false, { address: "10.89.0.99", hasJoined: false }],
            ],
        );
    });

    it("has the consent of the configuration, which the cluster's inventory lacks until afterwards", async () => {
        await replace([movedReplacement("w3")]);
        const recorded = { ...sampleInventory(), disposable: ["old/*"] };
        assert.deepEqual(leavingInventory(recorded, removed[0]).disposable, ["shop/*"]);
    });

    it("does not use an SSH address that has moved to the successor", async () => {
        const withSshAddress = (host: LeavingHost, address: string) => ({ ...host, ssh: { ...host.ssh, address } });
        const { host, successor } = movedReplacement("w3");
        for (const address of ["w3.example", "new.example"])
            await replace([
                { host: withSshAddress(host, "w3.example"), successor: withSshAddress(successor, address) },
            ]);
        assert.deepEqual(
            removed.map(({ host }) => host.ssh.address),
            [undefined, "w3.example"],
        );
    });

    it("starts with dead machines, which would block the others, and finishes with load balancers", async () => {
        cluster.unreachable.add("cp3");
        await replace([movedReplacement("lb1"), movedReplacement("cp2"), movedReplacement("cp3")]);
        assert.deepEqual(
            removed.map(({ host }) => host.name),
            ["cp3", "cp2", "lb1"],
        );
    });

    it("removes nothing unless every successor has passed its preflight checks", async () => {
        await assert.rejects(
            replace([movedReplacement("w3")], { mark: undefined }),
            /has not passed the preflight checks/,
        );
        assert.deepEqual(removed, []);
    });

    it("keeps a member that runs at the same address: it is the successor's, or only the key has changed", async () => {
        await replace([inPlaceReplacement("cp2"), inPlaceReplacement("cp3")], { found: ["/var/lib/etcd/member"] });
        assert.deepEqual(removed, []);
    });

    it("stops at the first removal that fails", async () => {
        assert.equal(await replace([movedReplacement("w2"), movedReplacement("w3")], {}, 4), 4);
        assert.equal(removed.length, 1);
    });
});
