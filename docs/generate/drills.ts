import { readFileSync } from "node:fs";
import { join } from "node:path";
import { DRILLS } from "../../maintenance/actions/drill/drills";
import { code, table } from "./markdown";

/** Seconds of outage of the API and the application, by lab profile and drill. `npm run bench:failover -- --record` writes them. */
type Times = Readonly<Record<string, Readonly<Record<string, readonly number[]>> | undefined>>;

const TOPOLOGIES = { default: "Stacked etcd", compact: "Three machines", "external-etcd": "External etcd" };

/** The drills, as rows of the list of failures. */
export function drillRows(): string {
    const rows = DRILLS.map(({ failure, name, title, expected, response, limits }) => [
        failure,
        code(name),
        title,
        expected,
        response === undefined ? "" : `${response[0] === "node-not-ready" ? "grace period + " : ""}${response[1]} s`,
        `${limits.api} s, ${limits.ingress} s`,
    ]);
    return table(["No.", "Drill", "Failure", "Expected", "Detected within", "Outage limit: API, application"], rows);
}

/** The measured outage of each drill in each topology. */
export function failoverTable(): string {
    const times = JSON.parse(readFileSync(join(__dirname, "failoverTimes.json"), "utf8")) as Times;
    const cell = (profile: string, name: string) => times[profile]?.[name]?.map((each) => each.toFixed(1)).join(", ");
    const rows = DRILLS.filter(({ isOptIn }) => !isOptIn).map(({ name }) => [
        code(name),
        ...Object.keys(TOPOLOGIES).map((profile) => cell(profile, name) ?? ""),
    ]);
    return table(["Drill", ...Object.values(TOPOLOGIES)], rows);
}
