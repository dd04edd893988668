import { kubectl } from "../cluster/kubectl";
import { run } from "../process";
import { untilSucceeds } from "../wait";
import { database, metallbAddresses } from "./objects";

const HEALTHY_MS = 600_000;
const QUERY_MS = 60_000;

/** Selects the database in a kubectl command. */
export const DATABASE: readonly string[] = [
    `--namespace=${database.namespace}`,
    `clusters.postgresql.cnpg.io/${database.name}`,
];

/** psql prints bare values, and exits at the first error. */
export const PSQL_OPTIONS: readonly string[] = [
    "--no-psqlrc",
    "--no-password",
    "--quiet",
    "--no-align",
    "--tuples-only",
    "--set=ON_ERROR_STOP=1",
];

/** Arguments of kubectl commands that wait until all instances are ready and the phase is healthy. */
export const WAIT_FOR_DATABASE: readonly (readonly string[])[] = [
    `{.status.readyInstances}=${database.instances}`,
    "{.status.phase}=Cluster in healthy state",
].map((condition) => ["wait", ...DATABASE, `--for=jsonpath=${condition}`]);

/** Waits for a healthy database. @throws LabError after 10 minutes, with its last status */
export async function awaitDatabase(): Promise<void> {
    const output = "--output=jsonpath={.status.readyInstances} ready, {.status.phase}";
    await untilSucceeds("the database to be healthy", HEALTHY_MS, async () => {
        const status = await kubectl(["get", ...DATABASE, output, "--request-timeout=10s"]);
        if (status !== `${database.instances} ready, Cluster in healthy state`) throw new Error(status);
    });
}

/** The environment in which psql connects to the primary, through MetalLB. It contains the password. */
export async function databaseAccess(): Promise<NodeJS.ProcessEnv> {
    const secret = [`--namespace=${database.namespace}`, `secret/${database.name}-app`];
    const password = await kubectl(["get", ...secret, "--output=jsonpath={.data.password}"]);
    return {
        PGHOST: metallbAddresses.database,
        PGHOSTADDR: metallbAddresses.database,
        PGPORT: "5432",
        PGDATABASE: "app",
        PGUSER: "app",
        PGPASSWORD: atob(password),
        PGCONNECT_TIMEOUT: "2",
    };
}

/** Runs idempotent SQL and returns its rows. @throws LabError when it has failed for a minute */
export async function query(access: NodeJS.ProcessEnv, sql: string): Promise<string[]> {
    const output = await untilSucceeds("the database to respond", QUERY_MS, () =>
        run("psql", PSQL_OPTIONS, { env: access, input: sql, signal: AbortSignal.timeout(QUERY_MS / 4) }),
    );
    return output.split("\n").filter(Boolean);
}

/** The primary's timeline, which every promotion increases by one. */
export async function timeline(access: NodeJS.ProcessEnv): Promise<number> {
    const [segment = ""] = await query(access, "SELECT pg_walfile_name(pg_current_wal_lsn())");
    return parseInt(segment.slice(0, 8), 16);
}
