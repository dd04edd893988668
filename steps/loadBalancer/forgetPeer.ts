import { type HostScript, loadScript } from "../hostScript";

/**
 * The step that removes a departed load balancer from a remaining one's VRRP peers.
 * @param peer the departed host's address
 */
export function renderForgetPeer(peer: string): HostScript {
    return { step: "forget-peer", settings: { peer }, body: loadScript(__dirname, "forgetPeer.sh") };
}
