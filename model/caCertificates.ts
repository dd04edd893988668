import { X509Certificate } from "node:crypto";
import { z } from "zod";
import { parses } from "./storedValues";

/** The certificates in PEM text, without comments, indentation or CR. */
export function certificatesIn(text: string): readonly string[] {
    const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*(-----END CERTIFICATE-----)?/g) ?? [];
    return blocks.map((block) => `${block.replaceAll(/\s*\n\s*/g, "\n")}\n`);
}

function isCaBundle(text: string): boolean {
    const certificates = certificatesIn(text);
    return certificates.length > 0 && certificates.every((pem) => parses(() => new X509Certificate(pem)));
}

/** No message repeats the value, which may hold a private key. */
export const caSchema = z.string().refine((text) => !text.includes("PRIVATE KEY") && isCaBundle(text), {
    error: ({ input }) =>
        String(input).includes("PRIVATE KEY")
            ? "holds a private key, which previews and hosts would show; write only the CA's certificate"
            : "is not a complete PEM certificate; write the file's content, not its path, as a block after `ca: |`",
});
