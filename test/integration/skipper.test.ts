import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { Progress } from "../../lab/progress";
import { parseWorkloadsConfig } from "../../model/workloadsConfig";
import { skipperArgs } from "../../stacks/skipper";
import { freePort } from "../contract/steps/freePort";
import { sampleInventory } from "../fakes/sampleCluster";
import { missingForLab } from "../runner/steps";

describe("Skipper, with five pods as endpoints", function () {
    this.timeout(60_000);
    const pods = Array.from({ length: 5 }, (_, index) => createServer((_request, reply) => reply.end(`pod ${index}`)));
    const ports = [];
    let skipper, address;

    const start = (index) => once(pods[index].listen(ports[index], "127.0.0.1"), "listening");
    const stop = (index) => pods[index].close().closeAllConnections();
    const get = () =>
        fetch(`http://${address}/`)
            .then(async (reply) => ({ ok: reply.ok, text: await reply.text() }))
            .catch(() => ({ ok: false, text: "" }));

    /** Sends batches of 200 requests, until the number of matching responses in one is in the range. */
    async function reaches(matches, min, max) {
        const counts = [];
        while (counts.length < 30) {
            let count = 0;
            for (let sent = 0; sent < 200; sent++) count += Number(matches(await get()));
            if (count >= min && count <= max) return;
            counts.push(count);
            await pause(250);
        }
        assert.fail(`never ${min} to ${max} of 200: ${counts.join(", ")}`);
    }

    before(async function () {
        if (missingForLab() !== undefined) this.skip();
        this.timeout(20 * 60_000);
        const artifact = clusterArtifacts.find(({ name }) => name === "skipper");
        const program = path.join(await ensureArtifact(artifact, new Progress()), "skipper");
        for (const index of pods.keys()) {
            ports.push(await freePort());
            await start(index);
        }
        const { ingress } = parseWorkloadsConfig({
            cluster: "prod",
            ingress: { controller: "skipper", image: "registry.example/skipper:v0.26.0" },
        });
        const { args } = skipperArgs(ingress, "skipper", sampleInventory(), undefined);
        const algorithm = /lb-algorithm=(\w+)/.exec(args.join(" "))[1];
        address = `127.0.0.1:${await freePort()}`;
        const flags = [
            ...args.filter((flag) => !/kubernetes|^-(address|support-listener|status-checks)=/.test(flag)),
            `-address=${address}`,
            `-support-listener=127.0.0.1:${await freePort()}`,
            `-inline-routes=* -> <${algorithm}, ${ports.map((port) => `"http://127.0.0.1:${port}"`).join(", ")}>`,
        ];
        skipper = spawn(program, flags, { stdio: "ignore" });
        await reaches(({ ok }) => ok, 200, 200);
    });
    after(() => {
        skipper?.kill("SIGKILL");
        for (const index of pods.keys()) stop(index);
    });

    it("avoids three lost pods, and uses one again when it returns", async () => {
        for (const index of [0, 1, 2]) stop(index);
        // With its one retry alone, 72 of 200 requests fail on average.
        await reaches(({ ok }) => !ok, 0, 20);
        await start(0);
        await reaches(({ text }) => text === "pod 0", 40, 200);
    });
});
