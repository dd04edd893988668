import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { Command } from "commander";
import { ensureArtifact } from "../../lab/artifacts/artifact";
import { clusterArtifacts } from "../../lab/artifacts/catalogue";
import { projectDirectory } from "../../lab/cluster/pulumi";
import { LabError } from "../../lab/errors";
import { Progress } from "../../lab/progress";
import { createBody } from "../../maintenance/adapters/kubernetes/client/apiRequests";
import { readEach } from "../../maintenance/base/concurrently";
import type { ApiObject } from "../../maintenance/export/apiObject";
import { inStages } from "../../maintenance/export/importObjects";
import { KubeApiServer } from "../../test/contract/maintenance/kubeApiServer";
import { etcdTools } from "../../test/contract/steps/etcdTools";
import { roundCount, runComparison } from "../command";
import { table } from "../table";
import { sampleObjects } from "./sampleObjects";

const DESCRIPTION =
    "Compares the CPU time of `quorate export` with that of importing the result into an empty cluster, and of importing " +
    "it again. Each cluster is a real kube-apiserver and etcd on loopback. Run `npm run build` first.";

async function withServer<T>(work: (server: KubeApiServer) => Promise<T>): Promise<T> {
    const release = clusterArtifacts.find(({ name }) => name === "kubernetes");
    const etcd = (await etcdTools()).get("etcd");
    if (release === undefined || etcd === undefined) throw new LabError("the catalogue lacks Kubernetes or etcd");
    const apiServer = path.join(await ensureArtifact(release, new Progress()), "kube-apiserver");
    const server = await KubeApiServer.start({ etcd, apiServer });
    try {
        return await work(server);
    } finally {
        await server.stop();
    }
}

function create({ api }: KubeApiServer, object: ApiObject): Promise<Buffer> {
    const { apiVersion, kind, metadata } = object;
    const within = metadata.namespace === undefined ? "" : `/namespaces/${metadata.namespace}`;
    const root = apiVersion === "v1" ? "api" : "apis";
    return createBody(api, { path: `/${root}/${apiVersion}${within}/${kind.toLowerCase()}s`, object });
}

/** The user and system time of the compiled CLI, with its startup. @throws Error unless it exits with 0 */
async function cpuSeconds({ kubeconfig }: KubeApiServer, ...args: readonly string[]): Promise<number> {
    const cli = [process.execPath, path.join(projectDirectory, "dist/maintenance/cli/main.js")];
    const timed = ["-c", 'TIMEFORMAT="%3U %3S"; time "$@" >/dev/null', "bash", ...cli, ...args];
    const env = { ...process.env, LC_ALL: "C" };
    const { stderr } = await promisify(execFile)("bash", [...timed, "--kubeconfig", kubeconfig], { env });
    const [, user, system] = /(\S+) (\S+)\n$/.exec(stderr) ?? [];
    return Number(user) + Number(system);
}

async function bench({ objects }: { readonly objects: number }): Promise<void> {
    const directory = await mkdtemp(path.join(tmpdir(), "quorate-bench-import-"));
    try {
        const exported = await withServer(async (server) => {
            for (const stage of inStages(sampleObjects(objects))) await readEach(stage, (one) => create(server, one));
            return cpuSeconds(server, "export", directory, "--secrets");
        });
        const seconds = await withServer(async (server) => ({
            export: exported,
            import: await cpuSeconds(server, "import", directory),
            "import again": await cpuSeconds(server, "import", directory),
        }));
        const rows = Object.entries(seconds).map(([name, one]) => [name, one.toFixed(1), (one / exported).toFixed(2)]);
        process.stdout.write(`${table([`${objects} objects`, "CPU time, s", "ratio"], rows)}\n`);
    } finally {
        await rm(directory, { recursive: true });
    }
}

const program = new Command("npm run bench:import --")
    .description(DESCRIPTION)
    .option("--objects <number>", "how many objects the cluster has", roundCount, 10_000)
    .action(bench);

void runComparison(program).then((status) => process.exit(status));
