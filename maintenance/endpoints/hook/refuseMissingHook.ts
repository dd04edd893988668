import { editAdvice } from "../../../model/installers";
import type { ClusterInventory } from "../../../model/inventory";
import { RefusedError } from "../../base/refusedError";
import { whyNotRunnable } from "./hookProgram";

/** Comes before anything is changed that balancers are set for. @throws RefusedError when this machine cannot run the hook */
export function refuseMissingHook(
    command: string,
    { balancerHook, installer }: Pick<ClusterInventory, "balancerHook" | "installer">,
): void {
    const why = balancerHook && whyNotRunnable(balancerHook);
    if (!why) return;
    const section = installer === undefined ? "endpoint" : "balancers";
    throw new RefusedError(
        command,
        [`the balancer hook ${balancerHook.program} ${why} on this machine`],
        editAdvice(`install an executable there, or remove ${section}.balancerHook`, installer),
    );
}
