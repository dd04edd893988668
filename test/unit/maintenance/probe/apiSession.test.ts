import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { apiSession, renewCredentials } from "../../../../maintenance/probe/apiSession";
import { keptWrites } from "../../../../maintenance/probe/keptWrites";
import { readLane, writeLane, type Api } from "../../../../maintenance/probe/runLanes";
import { unwatched } from "../../../../maintenance/probe/stallWatch";
import type { ClusterAccess } from "../../../../maintenance/adapters/kubernetes/client/kubeconfig";

/** A credential plugin whose tokens are `t1`, `t2` and so on, and which can be made to fail. */
function countingAccess() {
    const plugin = { token: 0, fails: false };
    const credentials = () => {
        if (plugin.fails) return Promise.reject(new Error("the plugin failed"));
        return Promise.resolve({ headers: { authorization: `Bearer t${(plugin.token += 1)}` } });
    };
    const access = { server: "https://127.0.0.1:6443", credentials };
    return { plugin, access: access as unknown as ClusterAccess };
}

describe("the prober's credentials", () => {
    it("are renewed while it runs, and every request uses the newest", async () => {
        const seen: (string | undefined)[] = [];
        const server = createServer((request, response) => {
            seen.push(request.headers.authorization);
            response.end("{}");
        });
        await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
        const { plugin, access } = countingAccess();
        const session = Object.assign(await apiSession(access), {
            secure: false,
            port: (server.address() as AddressInfo).port,
        });
        const canary = { selector: "", nameAt: () => "c", collection: "/", remove: () => Promise.resolve(true) };
        const api: Api = { session, canary, kept: keptWrites(), nextSequence: () => 1 };
        const recorder = { add: () => undefined, moment: unwatched };
        const target = { name: "api", connection: "new", channels: 1, rate: 1, counted: true } as const;
        const lanes = [
            readLane({ ...target, kind: "api-read" }, api, recorder),
            writeLane({ ...target, kind: "api-write" }, api, recorder, () => undefined),
        ];
        const askAll = async () => {
            for (const lane of lanes) await lane.send({ channel: 0, planned: 0, timeoutMs: 5000 });
        };
        try {
            await askAll();
            await renewCredentials(session, access);
            await askAll();
            plugin.fails = true;
            await renewCredentials(session, access);
            await askAll();
        } finally {
            server.close();
        }
        assert.deepEqual(
            seen,
            ["t1", "t1", "t2", "t2", "t2", "t2"].map((token) => `Bearer ${token}`),
        );
    });
});
