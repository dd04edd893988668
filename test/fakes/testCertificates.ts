import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { isIP } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** A CA for tests, and the certificates that it has signed. */
export interface TestCa {
    readonly pem: string;
    readonly key: string;
    /** A serving certificate for one IP address or DNS name. */
    issue(address: string, notAfter: Date): { readonly cert: string; readonly key: string };
}

const CURVE = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"];

/** Creates a new CA with openssl: a root, or an intermediate below `parent`. */
export function testCa(parent?: TestCa): TestCa {
    const make = [
        ...CURVE,
        "-x509",
        "-days",
        "2",
        "-subj",
        parent ? "/CN=test-intermediate" : "/CN=test-ca",
        "-addext",
        "basicConstraints=critical,CA:TRUE",
    ];
    const { pem, key } = inTempDirectory((file) => {
        if (parent) {
            writeFileSync(file("parent"), parent.pem + parent.key);
            make.push("-CA", file("parent"), "-CAkey", file("parent"));
        }
        openssl("req", ...make, "-keyout", file("ca.key"), "-out", file("ca.crt"));
        return { pem: read(file("ca.crt")), key: read(file("ca.key")) };
    });
    return { pem, key, issue: (address, notAfter) => issue({ pem, key }, address, notAfter) };
}

/** `openssl ca` is the only command of OpenSSL 3.0 that takes an end date, past ones too. */
function issue(ca: { readonly pem: string; readonly key: string }, address: string, notAfter: Date) {
    return inTempDirectory((file) => {
        writeFileSync(file("ca.crt"), ca.pem);
        writeFileSync(file("ca.key"), ca.key);
        writeFileSync(file("index"), "");
        writeFileSync(file("config"), config(file, address));
        openssl("req", ...CURVE, "-subj", "/CN=kube-apiserver", "-keyout", file("key"), "-out", file("request"));
        const dates = ["-startdate", "20190101000000Z", "-enddate", generalizedTime(notAfter)];
        const signing = [
            "-in",
            file("request"),
            "-out",
            file("crt"),
            "-cert",
            file("ca.crt"),
            "-keyfile",
            file("ca.key"),
        ];
        openssl("ca", "-batch", "-notext", "-config", file("config"), ...dates, ...signing);
        return { cert: read(file("crt")), key: read(file("key")) };
    });
}

function config(file: (name: string) => string, address: string): string {
    return `[ca]
default_ca = test
[test]
database = ${file("index")}
rand_serial = yes
new_certs_dir = ${file("")}
default_md = sha256
policy = any
x509_extensions = serving
[any]
commonName = supplied
[serving]
subjectAltName = ${isIP(address.replace(/,.*/, "")) ? "IP" : "DNS"}:${address}
`;
}

function generalizedTime(date: Date): string {
    return `${date.toISOString().replace(/[-:T]|\.\d+Z$/g, "")}Z`;
}

function inTempDirectory<T>(work: (file: (name: string) => string) => T): T {
    const directory = mkdtempSync(join(tmpdir(), "quorate-test-"));
    try {
        return work((name) => join(directory, name));
    } finally {
        rmSync(directory, { recursive: true });
    }
}

function openssl(...args: readonly string[]): void {
    execFileSync("openssl", args, { stdio: "pipe" });
}

function read(path: string): string {
    return readFileSync(path, "utf8");
}
