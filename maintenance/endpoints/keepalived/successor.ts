import { Duration } from "../../../model/duration";
import type { MovingAddress } from "../../../steps/virtualAddress/addressScripts";
import type { Report } from "../../cluster/report";
import type { Clock } from "../../base/clock";
import { errorLine } from "../../base/errorLine";
import { RefusedError } from "../../base/refusedError";
import { DeadlineError, until } from "../../base/until";

/** For a server that one balancer misses a little longer than the other. */
const DEADLINE = Duration.seconds(10);

/** Who has the virtual address, and who could have it. */
export interface Succession {
    readonly owner: string;
    /** Balancers that are about to go, the owner maybe among them. */
    readonly leaving: readonly string[];
    readonly others: readonly string[];
    readonly moving: MovingAddress;
    /** @throws why that balancer cannot take the address */
    assertCanTake(host: string): Promise<void>;
    /** Its backends without a server that is up, one a line. */
    unserved(host: string): Promise<string>;
    readonly clock: Clock;
    readonly report: Report;
}

/**
 * A balancer that can take the address, and has servers for whatever its owner has servers for.
 * @throws RefusedError when there is none; nothing has been changed then
 */
export async function findSuccessor(succession: Succession): Promise<string> {
    const { leaving, others, moving, clock, report } = succession;
    if (others.length === 0) throw refused(moving, leaving, ["there is no other load balancer"]);
    let reasons: readonly string[] = [];
    try {
        return await until({
            what: "another load balancer that can take the VIP",
            deadline: DEADLINE,
            clock,
            observe: async () => {
                reasons = await whyUnfit(succession);
                return others[reasons.indexOf("")] ?? "";
            },
            satisfied: (name) => name !== "",
            describe: () => reasons.join("; "),
            report,
        });
    } catch (error) {
        if (!(error instanceof DeadlineError)) throw error;
        throw refused(moving, leaving, reasons);
    }
}

/** For each of the others why it cannot take the address; empty when it can. */
async function whyUnfit(succession: Succession): Promise<string[]> {
    const { owner, others } = succession;
    const unserved = async (host: string) => (await succession.unserved(host)).split("\n").filter(Boolean);
    // One that does not answer any more may serve nobody at all.
    const before = await unserved(owner).catch(() => undefined);
    return Promise.all(
        others.map(async (host) => {
            try {
                await succession.assertCanTake(host);
                const lost = (await unserved(host)).filter((backend) => before?.includes(backend) === false);
                return lost.length === 0 ? "" : `${host}: its HAProxy has no server that is up for ${lost.join(", ")}`;
            } catch (error) {
                return errorLine(error);
            }
        }),
    );
}

function refused({ address }: MovingAddress, leaving: readonly string[], reasons: readonly string[]): RefusedError {
    return new RefusedError(
        `moving the VIP ${address} from ${leaving.join(", ")}`,
        reasons,
        "bring another load balancer into service, then rerun the command",
    );
}
