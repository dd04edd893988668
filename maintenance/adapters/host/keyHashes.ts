import { createHash } from "node:crypto";
import { certificatesIn } from "./certificateFiles";

/** The hash of each certificate's public key, in kubeadm's `sha256:...` notation, like the inventory's `caHash`. */
export function keyHashes(pem: string): readonly string[] {
    return certificatesIn(pem).map(({ publicKey }) => {
        const key = publicKey.export({ type: "spki", format: "der" });
        return `sha256:${createHash("sha256").update(key).digest("hex")}`;
    });
}
