import assert from "node:assert/strict";
import { CASES, node, onlyFirst, type Responses } from "./podObstacleCases";
import { list, startRebootApi, type RebootApi } from "./rebootApi";
import { podObstacles } from "../../../maintenance/drain/podObstacles";
import { systemClock } from "../../../maintenance/base/clock";
import { evictionsAreWatched } from "../../../maintenance/drain/evictions/tryEvictions";

describe("reasons why a pod cannot be moved, derived from API objects", () => {
    let server: RebootApi | undefined;
    afterEach(() => server?.close());

    for (const [title, objects, expected] of CASES) {
        it(`include ${title}`, async () => {
            const responses: Responses = { nodes: list(node("w1"), node("w2")), ...objects };
            server = await startRebootApi(({ path, query }) => {
                const response = responses[path.split("/").at(-1) ?? ""] ?? list();
                return query.has("fieldSelector") ? onlyFirst(response) : response;
            });
            const obstacles = await podObstacles({ reads: server.reads, clock: systemClock }, ["w1"]);
            const messages = obstacles.map(({ isPermanent, why, next }) => `${isPermanent ? "! " : ""}${why}: ${next}`);
            assert.equal(messages.length, expected.length, messages.join("\n"));
            expected.forEach((pattern, index) => assert.match(messages[index] ?? "", pattern));
            assert.ok(obstacles.every((one) => one.pod === "shop/web-1" && one.node === "w1"));
        });
    }

    it("include admission only if a webhook or a policy handles evictions", async () => {
        const hook = (resources: string[], change: object = {}) =>
            list({ webhooks: [{ rules: [{ apiGroups: [""], operations: ["CREATE"], resources, ...change }] }] });
        const policy = list({
            spec: {
                matchConstraints: { resourceRules: [{ apiGroups: ["*"], operations: ["*"], resources: ["*/*"] }] },
            },
        });
        for (const [responses, isWatched] of [
            [{}, false],
            [{ validatingwebhookconfigurations: hook(["pods", "*"]) }, false],
            [{ validatingwebhookconfigurations: hook(["pods/eviction"], { operations: ["DELETE"] }) }, false],
            [{ validatingwebhookconfigurations: hook(["pods/eviction"]) }, true],
            [{ mutatingwebhookconfigurations: hook(["pods/*"]) }, true],
            [{ validatingadmissionpolicies: policy }, true],
        ] as readonly (readonly [Responses, boolean])[]) {
            server = await startRebootApi(({ path }) => responses[path.split("/").at(-1) ?? ""] ?? list());
            assert.equal(await evictionsAreWatched(server.reads), isWatched, JSON.stringify(responses));
            await server.close();
        }
    });
});
