import assert from "node:assert/strict";
import { globSync, writeFileSync } from "node:fs";
import { startProber } from "../../../maintenance/cli/proberProcess";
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
    let ca, cluster, applications, world, host;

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
        host.cluster = { chooseRoutes: (request) => applications.choose(request) };
        host.prober = async (folder, options, ...rest) => {
            const limits = { maxStall: Duration.seconds(60), probeTimeout: Duration.seconds(60), minRate: 0.1 };
            const prober = await startProber(folder, { ...options, ...limits, outputs: cluster.outputs }, ...rest);
            const { answered } = cluster.api.state;
            while (cluster.api.state.answered < answered + 12) await pause(20);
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
        applications.add("login", 401);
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
            assert.match(each, /not measured: Service shop\/shop \(HTTP 503\)\n.*\n.*: applications not measured; /);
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
