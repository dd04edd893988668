import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import type { Artifact } from "../../lab/artifacts/catalogue";
import { PROBE_BODY_FILE } from "../../lab/cluster/quorate";
import { labCaPath } from "../../lab/cluster/tls";
import { applicationHost } from "../../lab/cluster/workloadsConfig";
import { Progress } from "../../lab/progress";
import { labNetwork } from "../../lab/topology";
import { BackgroundProcess } from "./cluster/backgroundProcess";
import type { ClusterLab } from "./clusterLab";

/** vegeta is an independent load generator: it shares no language, HTTP client, clock or scheduling with our prober. */
const vegeta: Artifact = {
    name: "vegeta",
    version: "12.13.1",
    programs: ["vegeta"],
    build: { module: "vegeta", packages: ["github.com/tsenart/vegeta/v12"] },
};

/** The vegeta binary. Builds it if the cache lacks it. */
export async function ensureVegeta(): Promise<string> {
    return path.join(await ensureArtifact(vegeta, new Progress()), "vegeta");
}

/** The load on the application: its rate, kind of connection and duration. */
export interface Attack {
    readonly rate: number;
    readonly connection: "new" | "reused";
    readonly seconds: number;
}

/** vegeta's results. */
export interface VegetaResults {
    readonly sent: number;
    readonly failed: number;
    /** The largest deviation of a request from its scheduled time, in seconds. */
    readonly lag: number;
}

interface Line {
    readonly code: number;
    readonly timestamp: string;
    readonly error: string;
}

/** Sends requests at a constant rate (open loop), with the prober's timeout. */
export async function attack(
    lab: ClusterLab,
    program: string,
    { rate, connection, seconds }: Attack,
): Promise<VegetaResults> {
    const args = [
        ...["attack", `-rate=${rate}/s`, `-duration=${seconds}s`, "-timeout=5s", "-redirects=-1", "-max-body=0"],
        ...[`-keepalive=${connection === "reused"}`, "-http2=false", `-header="Host: ${applicationHost}"`],
    ].join(" ");
    const target = `GET http://${labNetwork.virtualAddress}/hostname`;
    const script = `echo "${target}" | ${program} ${args} | ${program} encode --to json`;
    const { status, stdout, stderr } = await lab.program("sh", "-c", script);
    assert.equal(status, 0, stderr);
    const results = parseLines(stdout);
    const times = results.map(({ timestamp }) => Date.parse(timestamp) / 1000).toSorted((left, right) => left - right);
    return {
        sent: results.length,
        failed: results.filter(isFailure).length,
        lag: Math.max(...times.map((time, index) => Math.abs(time - (times[0] ?? 0) - index / rate))),
    };
}

/** POSTs to an `https` URL on keep-alive connections through the VIP. */
export interface Posts {
    readonly url: string;
    readonly rate: number;
    readonly http2: boolean;
}

/** Starts sending, for 20 minutes at most. @returns a function that waits for the requests in flight, and counts all */
export function startPosts(lab: ClusterLab, program: string, { url, rate, http2 }: Posts) {
    const file = path.join(lab.state, `vegeta-${randomUUID()}`);
    const { hostname, port } = new URL(url);
    const route = `${hostname}:${port || 443}:${labNetwork.virtualAddress}:${port || 443}`;
    writeFileSync(`${file}.targets`, `POST ${url}\n`);
    const args = [
        ...[
            "attack",
            `-rate=${rate}/s`,
            "-duration=20m",
            "-timeout=15s",
            "-max-body=0",
            `-http2=${http2}`,
            "-workers=1",
        ],
        ...[`-targets=${file}.targets`, `-body=${PROBE_BODY_FILE}`, `-output=${file}`],
        ...[`-root-certs=${labCaPath()}`, `-connect-to=${route}`, "-dns-ttl=-1"],
    ];
    const sender = new BackgroundProcess(lab.startProgram(program, ...args));
    return async () => {
        sender.signal("SIGINT");
        assert.equal(await sender.ended, 0, sender.output);
        const results = parseLines((await lab.program(program, "encode", "--to=json", file)).stdout);
        const errors = results.filter(isFailure).map(({ timestamp, error }) => `${timestamp} ${error}`);
        return { sent: results.length, failed: errors.length, errors: errors.slice(0, 20) };
    };
}

function parseLines(text: string): Line[] {
    return text
        .trimEnd()
        .split("\n")
        .map((line) => JSON.parse(line) as Line);
}

function isFailure({ code, error }: Line): boolean {
    return error !== "" || code < 200 || code > 299;
}
