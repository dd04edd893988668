/** Filler in place of certificates and keys, of about their size. */
const base64 = (bytes: number): string => Buffer.alloc(bytes, "quorate").toString("base64");

const PKI = ["founding none", "etcd-token none", `ca-hash sha256:${"0a".repeat(32)}`, `identity ${base64(8_000)}`].join(
    "\n",
);

const KUBECONFIG = JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    users: [{ name: "admin", user: { token: base64(4_000) } }],
});

/** A step's result between the marks of steps/remoteCommand.ts. */
const framed = (text: string): string => `\nquorate:answer\n${text}\nquorate:end`;

/** The outputs that the cluster's program reads, by the suffix of the resource name. */
const RESPONSES: Readonly<Record<string, string>> = {
    "-founding": "0f1e2d3c4b5a6978",
    "-pki": framed(`${PKI}\n`),
    "-initialise": framed(Buffer.from(KUBECONFIG).toString("base64")),
    "-join-token": framed(`token abcdef.0123456789abcdef\nauthority ${base64(1_100)}\n`),
};

/** Standard output of a step of the cluster stack that succeeded, by its resource name; an empty result for most. */
export function responseOf(name: string): string {
    return Object.entries(RESPONSES).find(([suffix]) => name.endsWith(suffix))?.[1] ?? framed("");
}
