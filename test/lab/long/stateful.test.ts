import assert from "node:assert/strict";
import { prepareLab } from "../../../lab/prepare";
import { Progress } from "../../../lab/progress";
import { ensureStatefulSoftware } from "../../../lab/stateful/software";
import { kubectlOk } from "../cluster/pods";
import { HOSTS, bootIds, assertNoLeftovers } from "../cluster/traces";
import { releaseOf } from "../cluster/upgraded";
import { LAB } from "../hostsLab";
import { orSkip, suiteCluster } from "../clusterLab";
import { countedInRun, countedText } from "../probing";

const NODES = HOSTS.filter((host) => !host.startsWith("lb"));
/** MetalLB moves an address away from its preferred node, and back. */
const ADDRESS_MOVES = 2;

describe("a cluster with CloudNativePG, MetalLB and broken workloads, under writes", function () {
    this.timeout(30 * 60_000);
    this.bail(true);

    before(async function () {
        await orSkip(this);
        // The lab's network namespace cannot download anything.
        await prepareLab(new Progress(), "older");
        await ensureStatefulSoftware(new Progress());
    });
    const lab = suiteCluster("--profile", "stateful", "--release", "older");

    async function maintain(command: string): Promise<void> {
        const { status, stdout, stderr } = await lab.program(...LAB, command);
        assert.equal(status, 0, stderr + stdout);
        for (const line of [countedText(lab), ...(stderr.match(/^(Database|MetalLB)\b.*/gm) ?? [])])
            console.log(`      ${line}`);
        assert.equal(countedInRun(lab).failed, 0);
        assert.match(stdout + stderr, /^Application: .*\bPOST\b/m);
        assert.match(stderr, /\d{3,} acknowledged, 0 lost/);
        assert.match(stderr, /switchovers 1, failovers 0/);
        // A move resets a request in flight, with or without a drain. A refusal or a timeout means that no node served the address.
        const resets = stderr.match(/, new connection, read ECONNRESET$/gm)?.length ?? 0;
        assert.ok(resets <= ADDRESS_MOVES, `${resets} new connections were reset`);
        assert.match(stderr, new RegExp(`of \\d{3,} requests failed: ${resets} on new connections`));
        await assertNoLeftovers(lab);
        const pods = await kubectlOk(lab, "get", "pods", "--namespace=tenant");
        assert.match(pods, /^crash-loop-/m);
        assert.equal(pods.match(/^never-ready-\S+ +0\/1/gm)?.length, NODES.length, pods);
    }

    it("fails no request, loses no row and only switches over in a reboot", async () => {
        const before = await bootIds(lab);
        await maintain("reboot");
        const after = await bootIds(lab);
        for (const host of HOSTS) assert.notEqual(after.get(host), before.get(host), host);
    });

    it("does the same in an upgrade by one minor version", async () => {
        for (const node of NODES) assert.equal(await releaseOf(lab, node), "older");
        await maintain("upgrade");
        for (const node of NODES) assert.equal(await releaseOf(lab, node), "current");
    });
});
