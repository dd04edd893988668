import type { HostScript } from "../../../../steps/hostScript";
import { packetFilterBody, packetFilterFiles } from "../../../../steps/packetFilter/packetFilter";

const FILES = packetFilterFiles("").map(({ path }) => path);

/** A step without its packet filter part, which has separate tests. */
export function withoutPacketFilter(step: HostScript): HostScript {
    const files = step.files?.filter(({ path }) => !FILES.includes(path)) ?? [];
    return { ...step, files, body: step.body.replace(packetFilterBody(), "") };
}
