import { readFile, rm } from "node:fs/promises";
import path from "node:path";
import { ensureCached } from "../cache";
import { run } from "../process";
import { cachePath } from "../settings";
import { labNetwork } from "../topology";

/** The cache entry with the CA. All labs on this machine share it, so a client has to trust only one CA. */
const ENTRY = "tls-1";

/** The CA of the applications' certificate. Its key is discarded, and nothing outside the lab trusts it. */
export const labCaPath = (): string => cachePath(ENTRY, "ca.crt");

/** The Secret with the certificate, in each namespace that has an Ingress. */
export const TLS_SECRET = "lab-tls";

/** A certificate and its key, as PEM. */
export type KeyPair = Readonly<Record<"tls.crt" | "tls.key", string>>;

/** The certificate for `*.lab.test` and the VIP. Creates it and its CA if the cache has none. */
export async function ensureCertificate(): Promise<KeyPair> {
    const directory = await ensureCached(ENTRY, async (cwd) => {
        const request = "req -x509 -days 3650 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256";
        const create = (words: string): Promise<string> => run("openssl", `${request} ${words}`.split(" "), { cwd });
        await create("-subj /CN=quorate-lab -keyout ca.key -out ca.crt");
        await create(
            "-subj /CN=lab.test -keyout tls.key -out tls.crt -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE " +
                `-addext subjectAltName=DNS:*.lab.test,IP:${labNetwork.virtualAddress}`,
        );
        await rm(path.join(cwd, "ca.key"));
    });
    const read = (name: string): Promise<string> => readFile(path.join(directory, name), "utf8");
    return { "tls.crt": await read("tls.crt"), "tls.key": await read("tls.key") };
}

/** {@link TLS_SECRET} for a namespace. */
export function tlsSecret(namespace: string, stringData: KeyPair): object {
    const metadata = { name: TLS_SECRET, namespace };
    return { apiVersion: "v1", kind: "Secret", type: "kubernetes.io/tls", metadata, stringData };
}
