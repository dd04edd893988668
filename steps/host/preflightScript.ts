import { loadScript } from "../hostScript";

const PARTS = ["missingPackages", "acceptOthers", "acceptGround", "acceptPeers", "acceptPackages", "accept"];

/** The preflight checks without their settings, which `renderAccept` has. */
export function preflightBody(): string {
    return PARTS.map((part) => loadScript(__dirname, `${part}.sh`)).join("\n");
}
