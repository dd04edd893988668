import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";

const KEY = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-utf8"];
const openssl = (...args: string[]) => execFileSync("openssl", args, { stdio: "pipe" });

export interface Certificate {
    readonly cert: string;
    readonly key: string;
}

/** CAs and their certificates, in a test's directory. */
export class UserCertificates {
    constructor(private readonly folder: string) {}

    authority(name: string, commonName: string): Certificate {
        const files = ["-keyout", this.file(`${name}.key`), "-out", this.file(`${name}.crt`)];
        openssl("req", "-x509", ...KEY, "-days", "2", "-subj", `/CN=${commonName}`, ...files);
        return this.read(name);
    }

    /** @param subject in openssl's notation: `/O=a/O=b/CN=c` */
    sign(name: string, authority: string, subject: string, usage: "clientAuth" | "serverAuth", days = 2): Certificate {
        const request = this.file(`${name}.csr`);
        openssl("req", ...KEY, "-subj", subject, "-keyout", this.file(`${name}.key`), "-out", request);
        const extensions = this.file(`${name}.ext`);
        writeFileSync(extensions, `extendedKeyUsage=${usage}\nsubjectAltName=DNS:kubernetes,DNS:localhost\n`);
        const ca = ["-CA", this.file(`${authority}.crt`), "-CAkey", this.file(`${authority}.key`), "-CAcreateserial"];
        const files = ["-in", request, "-extfile", extensions, "-out", this.file(`${name}.crt`)];
        openssl("x509", "-req", "-days", String(days), ...ca, ...files);
        return this.read(name);
    }

    private read(name: string): Certificate {
        return {
            cert: readFileSync(this.file(`${name}.crt`), "utf8"),
            key: readFileSync(this.file(`${name}.key`), "utf8"),
        };
    }

    private file(name: string): string {
        return path.join(this.folder, name);
    }
}
