import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ownCertificates } from "../../../../../maintenance/adapters/kubernetes/client/ownCertificates";
import { EXIT } from "../../../../../maintenance/base/exitCodes";
import { listCerts } from "../../../../../maintenance/cli/commands/runCertsList";
import { run } from "../../../../../maintenance/cli/main";
import { renewCerts } from "../../../../../maintenance/cli/session";
import type { CertificateList } from "../../../../../maintenance/report/certificateList";
import { Duration } from "../../../../../model/duration";
import { fakeIo } from "../../../../fakes/fakeIo";
import { sampleInventory } from "../../../../fakes/sampleCluster";
import { testCa } from "../../../../fakes/testCertificates";
import { simCluster } from "../../cli/simExecution";
import { random } from "../../engine/simulation/random";
import { simPorts } from "../../engine/simulation/simPorts";
import { idleWorld } from "../../engine/simulation/world";

const limit = Duration.seconds(60);
const OPTIONS = {
    ...{ cwd: "/", json: false, timeout: limit, probe: false, dryRun: false, host: [], readyTimeout: limit },
};

describe("quorate certs", () => {
    let directory: string;
    beforeEach(() => (directory = mkdtempSync(join(tmpdir(), "state-"))));
    afterEach(() => rmSync(directory, { recursive: true }));

    function setUp(inventory = sampleInventory()) {
        const world = idleWorld(inventory);
        const ports = simPorts(world, random(1), () => undefined);
        const { io, printed } = fakeIo({ environment: { XDG_STATE_HOME: directory } });
        return { world, ports, cluster: simCluster(world, ports), io, printed };
    }

    it("renew: plans, and renews every control plane and worker in a separate run", async () => {
        const { world, cluster, io, printed } = setUp();
        assert.equal(await renewCerts(cluster, { ...OPTIONS, dryRun: true }, io), EXIT.ok);
        assert.match(printed().out, /^Would renew certificates, one step at a time:\n {2}1\. cp/);
        assert.equal(await renewCerts(cluster, OPTIONS, io), EXIT.ok);
        assert.match(printed().err, /every certificate of the plan is new/);
        const nodes = [...world.hosts.values()].filter(({ host }) => host.role !== "load-balancer");
        assert.ok(nodes.every(({ certificatesEnd, boots }) => certificatesEnd > world.now && boots === 0));
        assert.equal(world.lease?.holder, "");
        assert.equal(await renewCerts(cluster, { ...OPTIONS, within: limit }, io), EXIT.ok);
        assert.match(printed().out, /No certificate to renew\./);
    });

    it("renew: proceeds with a single control plane and --accept-downtime, and says first that the API will be down", async () => {
        const { world, cluster, io, printed } = setUp(sampleInventory({ isAlone: true }));
        assert.equal(await renewCerts(cluster, { ...OPTIONS, acceptDowntime: true }, io), EXIT.ok);
        assert.match(printed().err, /the Kubernetes API is down while cp1 restarts/);
        assert.ok(world.hosts.get("cp1")!.certificatesEnd > world.now);
    });

    /** The nodes and ingress controllers of w1 and w2 are down until their kubelets are renewed. */
    function withTwoWorkersDown() {
        const { world, ports, ...rest } = setUp();
        for (const name of ["w1", "w2"]) world.hosts.get(name)!.readyAt = Infinity;
        const { renewKubelet } = ports.certificates;
        ports.certificates.renewKubelet = async (name) => {
            await renewKubelet(name);
            world.hosts.get(name)!.readyAt = world.now;
        };
        return { world, ...rest };
    }

    for (const host of [["w1", "w2"], []])
        it(`renew: is not blocked by two expired workers that are not Ready, for ${host.join() || "all hosts"}`, async () => {
            const { world, cluster, io } = withTwoWorkersDown();
            assert.equal(await renewCerts(cluster, { ...OPTIONS, host }, io), EXIT.ok);
            for (const name of ["w1", "w2"]) assert.ok(world.hosts.get(name)!.certificatesEnd > world.now, name);
            assert.deepEqual(world.violations, []);
        });

    it("renew: is blocked by a named worker that is not Ready although its certificates are valid", async () => {
        const { world, cluster, io } = withTwoWorkersDown();
        world.hosts.get("w2")!.certificatesEnd = world.now + 86_400_000;
        await assert.rejects(renewCerts(cluster, { ...OPTIONS, host: ["w1", "w2"] }, io), /w2: the node is not Ready/);
    });

    it("list: shows each expiry and renewer, soonest first, and the unreachable hosts", async () => {
        const { world, ports, cluster, io, printed } = setUp();
        world.hosts.get("w1")!.certificatesEnd = world.now + 3 * 86_400_000;
        const { cert } = testCa().issue("127.0.0.1", new Date(world.now + 86_400_000));
        const listing = { ...cluster, ownCertificates: () => ownCertificates({ clientCertificate: cert }) };
        const { onHost } = ports.certificates;
        ports.certificates.onHost = (host) => (host === "w3" ? Promise.reject(new Error("no SSH")) : onHost(host));
        assert.equal(await listCerts(listing, { ...OPTIONS, json: true }, io), EXIT.unhealthy);
        const { certificates, unread } = JSON.parse(printed().out) as CertificateList;
        assert.deepEqual(unread, [{ host: "w3", why: "no SSH" }]);
        assert.deepEqual(
            certificates.filter(({ renewedBy }) => renewedBy === "pulumi up").map(({ host, path }) => [host, path]),
            [["(kubeconfig)", "client certificate"]],
        );
        assert.equal(certificates.at(-1)?.host, "w1");
        assert.equal(certificates.at(-1)?.daysLeft, 2);
        assert.equal(await listCerts(cluster, OPTIONS, io), EXIT.unhealthy);
        assert.match(
            printed().out,
            /\/etc\/kubernetes\/pki\/apiserver\.crt +\d{4}-\d\d-\d\d +-?\d+ +quorate certs renew\n/,
        );
    });

    it("each subcommand refuses the other's options", async () => {
        const { io, printed } = fakeIo();
        assert.equal(await run(["certs", "list", "--within", "30d"], io), EXIT.usage);
        assert.match(printed().err, /unknown option '--within'/);
        assert.equal(await run(["certs", "renew", "--within", "1 month"], fakeIo().io), EXIT.usage);
    });
});
