import { createHash } from "node:crypto";
import { certificatesIn } from "./certificateFiles";

/** Of the public key of each certificate, as kubeadm writes them and the inventory has that of the cluster's. */
export function keyHashes(pem: string): readonly string[] {
    return certificatesIn(pem).map(({ publicKey }) => {
        const key = publicKey.export({ type: "spki", format: "der" });
        return `sha256:${createHash("sha256").update(key).digest("hex")}`;
    });
}
