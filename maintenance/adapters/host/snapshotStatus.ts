import { Duration } from "../../../model/duration";
import { refuseNewerFormat } from "../../../model/storedFormat";
import { SNAPSHOT_STATE } from "../../../steps/snapshot/snapshotScripts";
import { snapshotTime, type SnapshotCheck } from "../../ports/snapshots";
import { execOk, type Remote, type RemoteHost } from "../ssh/remote";

const TIMEOUT = Duration.seconds(5);

/** Reads the status file of scheduled snapshots (steps/snapshot/report.sh), over SSH. */
export async function readSnapshotStatus(remote: Remote, host: RemoteHost): Promise<SnapshotCheck | undefined> {
    const command = `[ ! -e ${SNAPSHOT_STATE} ] || cat ${SNAPSHOT_STATE}`;
    const text = await execOk(remote, host, command, { timeout: TIMEOUT, what: "reading the snapshot status" });
    const format = /^format (.*)$/m.exec(text)?.[1];
    refuseNewerFormat("snapshotStatus", { format }, `${SNAPSHOT_STATE} on ${host.name}`);
    return parseSnapshotCheck(text);
}

/**
 * Parses the status file: `looked SECONDS`, `newest NAME STORE` for each store, and `failure TEXT` if the last check
 * failed.
 */
export function parseSnapshotCheck(text: string): SnapshotCheck | undefined {
    const [, looked] = /^looked (\d+)$/m.exec(text) ?? [];
    if (looked === undefined) return undefined;
    const newest = [...text.matchAll(/^newest (\S+) (.+)$/gm)].map(
        ([, name = "", store = ""]) => [store, name === "none" ? null : snapshotTime(name)] as const,
    );
    return {
        lookedAt: new Date(Number(looked) * 1000),
        newest: Object.fromEntries(newest),
        failure: /^failure (.+)$/m.exec(text)?.[1],
    };
}
