import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { routesOfRun } from "../../../maintenance/cli/routesOfRun";
import { testCa } from "../../fakes/testCertificates";
import { lostFields, releasedJson, releasedText } from "../../unit/compatibility/released";
import { ProbedCluster } from "../maintenance/probedCluster";
import { RoutedApplications } from "../maintenance/routedApplications";

const FIXTURE = "probe/0.5.0-routes.json";

describe("the routes of a run that version 0.5.0 started", () => {
    const stored = releasedJson(FIXTURE);
    let ca, cluster, applications;
    before(() => void (ca = testCa()));
    beforeEach(async () => {
        cluster = await ProbedCluster.start(ca);
        applications = new RoutedApplications(cluster);
        // A new choice would leave both out.
        for (const name of ["shop", "login"]) applications.add(name, 502);
        applications.add("billing", 200, { path: "/jobs/send-invoices" });
        writeFileSync(join(cluster.folder, "routes.json"), releasedText(FIXTURE));
    });
    afterEach(() => cluster.stop());

    const resume = () =>
        routesOfRun(
            { chooseRoutes: (request) => applications.choose(request) },
            { probeIngress: [], probeIngressHost: [] },
            () => undefined,
            cluster.folder,
        );

    it("are kept by a resumed run with every field, also those that have broken", async () => {
        assert.deepEqual(lostFields({ ...stored, routes: stored.routes.slice(0, 2) }, await resume()), []);
    });

    for (const canList of [true, false])
        it(`lose a path that may start work, at each resume${canList ? "" : ", if Ingresses cannot be listed"}`, async () => {
            if (!canList) delete applications.lists.ingresses;
            for (const { routes, unmeasured } of [await resume(), await resume()]) {
                assert.deepEqual(
                    routes.map(({ path }) => path),
                    ["/", "/"],
                );
                assert.deepEqual(unmeasured, [
                    ...stored.unmeasured,
                    "Service billing/billing (a request for /jobs/send-invoices may start work)",
                ]);
            }
            assert.deepEqual(applications.requests, []);
        });

    it("differ from today's, whose path of a readiness probe is kept without a pod", async () => {
        rmSync(join(cluster.folder, "routes.json"));
        applications.add("cart", 200, { path: "/cart", probe: "/cart/ready" });
        await resume();
        applications.lists.pods.pop();
        assert.equal((await resume()).routes[0]?.path, "/cart/ready");
    });
});
