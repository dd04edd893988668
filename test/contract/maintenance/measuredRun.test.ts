import assert from "node:assert/strict";
import { globSync, readFileSync, writeFileSync } from "node:fs";
import { readStackOutputs } from "../../../maintenance/adapters/pulumi/stackOutputs";
import { accessTo } from "../../../maintenance/cli/clusterAccess";
import { startProber } from "../../../maintenance/cli/proberProcess";
import { watchServices } from "../../../maintenance/probe/services/serviceWatch";
import { Duration } from "../../../model/duration";
import { sampleInventory } from "../../fakes/sampleCluster";
import { testCa } from "../../fakes/testCertificates";
import { TYPESCRIPT } from "../../runner/typescript";
import { random } from "../../unit/maintenance/engine/simulation/random";
import { simPorts } from "../../unit/maintenance/engine/simulation/simPorts";
import { idleWorld } from "../../unit/maintenance/engine/simulation/world";
import { ManagementHost } from "./managementHost";
import { pause, ProbedCluster } from "./probedCluster";
import { RoutedApplications } from "./routedApplications";

const REBOOT = ["reboot", "--role", "worker"];

describe("a run without options, with a real prober", function () {
    this.timeout(10 * 60_000);
    let ca, cluster, applications, world, host, slices;

    before(() => {
        ca = testCa();
        process.execArgv.push(...TYPESCRIPT);
    });
    after(() => void process.execArgv.splice(-TYPESCRIPT.length));
    beforeEach(async () => {
        cluster = await ProbedCluster.start(ca);
        applications = new RoutedApplications(cluster);
        world = idleWorld(sampleInventory());
        host = await new ManagementHost().start(
            world,
            simPorts(world, random(1), () => undefined),
        );
        ({ slices } = cluster.api.state);
        const outputs = await readStackOutputs({ kind: "file", path: cluster.outputs });
        host.cluster = {
            chooseRoutes: (request) => applications.choose(request),
            watchServices: (run) => watchServices(accessTo(outputs, {}, {}), outputs.inventory, run),
        };
        host.prober = async (folder, options, ...rest) => {
            const limits = { maxStall: Duration.seconds(60), probeTimeout: Duration.seconds(60), minRate: 0.1 };
            const prober = await startProber(folder, { ...options, ...limits, outputs: cluster.outputs }, ...rest);
            const { answered } = cluster.api.state;
            while (!rest[1].withoutApi && cluster.api.state.answered < answered + 12) await pause(20);
            return prober;
        };
    });
    afterEach(() => Promise.all([host.close(), cluster.stop()]));

    const rebooted = () => [...world.hosts].filter(([, { boots }]) => boots > 0).map(([name]) => name);
    const breakShop = () =>
        (host.before = (request) => request === "hosts.reboot" && (applications.responses["shop.example.org"] = 502));

    async function exits(code, ...args) {
        const result = await host.quorate(...args);
        assert.equal(result.code, code, result.text);
        return result.text;
    }

    it("stops before the second host if an application breaks during the first, and names it", async () => {
        applications.add("shop", 200);
        applications.add("login", 204);
        breakShop();
        const text = await exits(4, ...REBOOT, "--unattended");
        assert.deepEqual(rebooted(), ["w1"]);
        const [notice] = host.notices;
        assert.equal(notice.verdict, "over budget");
        for (const each of [text, notice.text]) {
            assert.match(each, /to StatefulSet shop\/shop at http:\/\/shop.example.org\/\).*no further host starts/);
            assert.match(each, /\n {2}StatefulSet shop\/shop at \S+ [1-9]\d* of \d+ failed \(HTTP 502\), down for /);
            assert.match(each, /\n {2}StatefulSet login\/login at \S+ 0 of \d+ failed\n/);
            assert.match(each, /Measured 2 applications and the API for \d+ s: over budget/);
        }
    });

    /** Makes changes during the first host's drain, and waits until the watch has had them. */
    function duringDrain(change) {
        host.before = async (request, _pod, options) => {
            if (request !== "pods.evict" || options?.dryRun) return;
            host.before = () => undefined;
            change();
            const seen = [...slices.watches];
            seen.forEach((response) => (slices.watches.delete(response), response.end()));
            while (slices.watches.size === 0) await pause(20);
            await pause(0);
        };
    }

    it("stops before the second host if it leaves an internal Service without a pod, until the advice is followed", async () => {
        world.pods.set("web-1", { uid: "web-1", owner: "web", node: "w1", readyAt: 0, storage: false });
        slices.set("shop/grpc", "web-1@w1");
        host.cluster.isApiRelayed = async () => true;
        duringDrain(() => slices.set("shop/grpc"));
        const text = await exits(4, ...REBOOT);
        assert.deepEqual([rebooted(), host.notices[1].verdict], [["w1"], "over budget"]);
        for (const each of [text, host.notices[1].text])
            assert.match(each, /\n {2}shop\/grpc is still down after .* \(caused by the run on w1\)\n/);
        const [report] = globSync(`${host.home}/**/report.json`);
        assert.equal(JSON.parse(readFileSync(report, "utf8")).services.outages[0].cause, "unannounced");
        await exits(4, "resume");
        await exits(0, .../accept such outages, run `quorate (.*)`/.exec(text)[1].split(" "));
    });

    it("does not count a user's own rollout, a deleted namespace or a rate limit", async () => {
        world.pods.set("web-1", { uid: "web-1", owner: "web", node: "w1", readyAt: 0, storage: false });
        for (const name of ["shop", "blog", "api"]) {
            applications.add(name, 200);
            slices.set(`${name}/${name}`, `${name}-0@w3`);
        }
        duringDrain(() => {
            slices.set("shop/shop", "shop-0@w3:terminating");
            slices.delete("blog/blog");
            Object.assign(applications.responses, {
                "shop.example.org": 503,
                "blog.example.org": 404,
                "api.example.org": 429,
            });
            applications.requests.length = 0;
        });
        const text = await exits(0, ...REBOOT, "--host", "w1,w2");
        assert.match(text, /api.example.org\/: 0 of \d+ failed until its rate limit/);
        assert.match(text, /\(HTTP 503; all expected\)[^]*shop\/shop is still down after .*not caused by a run/);
        assert.ok(applications.requests.filter(({ headers }) => headers.host === "api.example.org").length <= 2);
    });

    it("is resumed only once that application works again", async () => {
        applications.add("shop", 200);
        breakShop();
        await exits(4, ...REBOOT);
        host.before = () => undefined;
        assert.match(await exits(4, "resume"), /to StatefulSet shop\/shop/);
        assert.deepEqual(rebooted(), ["w1"]);
        applications.responses["shop.example.org"] = 200;
        assert.match(await exits(0, "resume"), /Measured 1 application and the API for \d+ s: within budget\n/);
    });

    it("is not resumed with other routes if its own cannot be read", async () => {
        applications.add("shop", 200);
        breakShop();
        await exits(4, ...REBOOT);
        const [path] = globSync(`${host.home}/**/routes.json`);
        writeFileSync(path, "{");
        assert.ok((await exits(4, "resume")).includes(`${path} cannot be read`));
        assert.deepEqual(rebooted(), ["w1"]);
    });

    it("claims no success for applications if it has measured none", async () => {
        applications.add("shop", 503);
        const text = await exits(0, ...REBOOT);
        assert.equal(host.notices[1].verdict, "not measured");
        for (const each of [text, host.notices[1].text])
            assert.match(
                each,
                /not measured: Service shop\/shop \(HTTP 503\)\n.*\n.*\n.*: applications not measured; /,
            );
    });

    it("says in a dry run what it would measure", async () => {
        applications.add("shop", 200);
        applications.add("blog", 503);
        const text = await exits(0, ...REBOOT, "--dry-run");
        assert.match(
            text,
            /measures StatefulSet shop\/shop at http:\/\/shop.example.org\/ \(HTTP 200\)\n.*does not measure Service blog/,
        );
    });
});
