import { Duration } from "../../../../model/duration";
import type { Report } from "../../../ports/report";
import { errorLine, RefusedError } from "../../../base/errors";
import { untilOrLast } from "../../../base/until";
import type { EndpointContext } from "../balancer";

/**
 * How long to wait for a successor, because one load balancer may see a server as down a little longer than another.
 */
const DEADLINE = Duration.seconds(10);

/** Whether a host could serve the VIP. */
export interface SuccessorChecks {
    /** @throws Error with the reason why this load balancer cannot take the VIP */
    assertCanTake(host: string): Promise<unknown>;
    /** Its backends that have no server up, one per line. */
    unserved(host: string): Promise<string>;
    /** Reasons why the VIP must not be moved while this host takes part in the election. */
    blockers?(host: string): Promise<string[]>;
}

/**
 * Finds a load balancer that can take the VIP, and can serve every backend that the owner serves.
 * @throws RefusedError if there is none; nothing has been changed
 */
export async function findSuccessor(
    { inventory, clock }: EndpointContext,
    checks: SuccessorChecks,
    owner: string,
    leaving: readonly string[],
    report: Report,
): Promise<string> {
    const { address } = inventory.endpoint;
    const others = inventory.loadBalancers.map(({ host }) => host).filter((host) => !leaving.includes(host));
    if (others.length === 0) throw refused(address, leaving, ["there is no other load balancer"]);
    const reasons = await untilOrLast({
        deadline: DEADLINE,
        clock,
        observe: async () => {
            const blockers = (
                await Promise.all(others.map(async (host) => checks.blockers?.(host).catch(errorLine) ?? []))
            ).flat();
            return blockers.length > 0 ? blockers : whyUnfit(checks, owner, others);
        },
        satisfied: (found) => found.includes(""),
        describe: (found) => found.join("; "),
        report,
    });
    const successor = others[reasons.indexOf("")];
    if (successor === undefined) throw refused(address, leaving, reasons);
    return successor;
}

/** For each other load balancer, why it cannot take the VIP; empty if it can. */
async function whyUnfit(checks: SuccessorChecks, owner: string, others: readonly string[]): Promise<string[]> {
    const unserved = async (host: string) => (await checks.unserved(host)).split("\n").filter(Boolean);
    // If the owner is unreachable, it is unknown which backends it serves, so that comparison is skipped.
    const before = await unserved(owner).catch(() => undefined);
    return Promise.all(
        others.map(async (host) => {
            try {
                await checks.assertCanTake(host);
                const lost = (await unserved(host)).filter((backend) => before?.includes(backend) === false);
                return lost.length === 0 ? "" : `${host}: its HAProxy has no server that is up for ${lost.join(", ")}`;
            } catch (error) {
                return errorLine(error);
            }
        }),
    );
}

function refused(address: string, leaving: readonly string[], reasons: readonly string[]): RefusedError {
    return new RefusedError(
        `moving the VIP ${address} from ${leaving.join(", ")}`,
        reasons,
        "bring another load balancer into service, then rerun the command",
    );
}
