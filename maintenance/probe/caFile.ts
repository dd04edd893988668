import { createPrivateKey, X509Certificate } from "node:crypto";
import { certificatesIn } from "../../model/caCertificates";
import { ConfigError } from "../../model/configError";
import { parses } from "../../model/storedValues";
import { decodeText, readBytes } from "../base/textFile";

/** The first bytes of an ASN.1 sequence of more than 127 bytes, which no text starts with. */
const DER = /^308[1-3]/;

/**
 * The certificates of a PEM bundle or a DER file, as PEM.
 * @param option the flag that named the file, for errors
 * @throws ConfigError, which never quotes the content
 */
export function readCaFile(path: string, option: string): string[] {
    const kind = { source: option, maxMiB: 4, lenient: true };
    const refuse = (message: string) => new ConfigError("input", [{ path: `${option} ${path}`, message }]);
    const bytes = readBytes(path, kind);
    const isDer = DER.test(bytes.toString("hex", 0, 2));
    if (isDer && parses(() => new X509Certificate(bytes))) return [new X509Certificate(bytes).toString()];
    const text = decodeText(bytes, path, kind);
    const certificates = certificatesIn(text);
    const damaged = certificates.findIndex((pem) => !parses(() => new X509Certificate(pem)));
    if (damaged >= 0) throw refuse(`certificate ${damaged + 1} is truncated or damaged; copy the file again`);
    if (certificates.length > 0) return [...certificates];
    const content = text.includes("PRIVATE KEY") || isDerKey(bytes) ? "a private key, not a" : "no PEM or DER";
    throw refuse(`contains ${content} certificate; use the CA's certificate, which starts with BEGIN CERTIFICATE`);
}

function isDerKey(key: Buffer): boolean {
    const types = ["pkcs8", "pkcs1", "sec1"] as const;
    return types.some((type) => parses(() => createPrivateKey({ key, format: "der", type })));
}
