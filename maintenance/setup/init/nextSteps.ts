import { folderBackend } from "../../../model/stateBackend";
import { CATALOGUE_DATE } from "../../../steps/artifacts/catalogue";

const STATE = "$HOME/pulumi-state";
const KEY = "~/.ssh/id_ed25519";
const PASSPHRASE = "~/.quorate-passphrase";
const INGRESS =
    "Then install an ingress controller (docs/guide/workloads.md in the package), or set `endpoint.ingress: []`: `quorate " +
    "reboot` refuses while a frontend has no ingress controller behind it.";

/**
 * The files that were written, and the commands that create the cluster from them.
 * @param hasAgent whether an SSH agent is available; otherwise a private key must be stored
 */
export function nextSteps(stack: string, files: readonly string[], hasAgent: boolean): string {
    const steps = [
        [
            `quorate versions --stack ${stack} --pin`,
            `recommended: pins the patch releases since quorate's catalogue of ${CATALOGUE_DATE}`,
        ],
        [
            `mkdir -p "${STATE}" && pulumi login "${folderBackend(STATE)}"`,
            "unless you are logged in: where Pulumi stores its state; or use s3://... or another backend",
        ],
        [
            `(umask 077; set -C; head -c 24 /dev/urandom | base64 > ${PASSPHRASE})`,
            "unless you have one: the passphrase that encrypts the stack's secrets; back it up",
        ],
        [`export PULUMI_CONFIG_PASSPHRASE_FILE=${PASSPHRASE}`, "in every shell in which you use Pulumi or quorate"],
        [`pulumi stack init ${stack}`, "creates the stack for this file"],
        ...(hasAgent
            ? []
            : [
                  [
                      `pulumi config set --secret quorate:sshPrivateKey --stack ${stack} < ${KEY}`,
                      "no SSH agent is running; this encrypts and stores a key that has no passphrase",
                  ],
              ]),
        [`pulumi preview --stack ${stack}`, "shows what would be created; contacts no host"],
        [`pulumi up --stack ${stack}`, "creates the cluster"],
        [`quorate status --stack ${stack}${hasAgent ? "" : ` --identity ${KEY}`}`, "checks the cluster's health"],
    ];
    const lines = steps.map(([command, purpose]) => `  # ${purpose}\n  ${command}`);
    return `Wrote ${files.join(", ")}\n\nNext steps:\n${lines.join("\n")}\n\n${INGRESS}\n`;
}

/** Says where the secret key of the snapshots is, and to keep it safe. */
export function snapshotKeyNotice(file: string): string {
    return [
        "The control planes will take an etcd snapshot every hour. Only this key decrypts them:",
        `  ${file}`,
        "Keep a copy of it in a safe place, outside the cluster and git. Without it, no snapshot can be restored.",
    ].join("\n");
}

/**
 * Explains that the endpoint needs an external load balancer, and how to get managed ones before the first `pulumi up`.
 */
export function ownBalancerNotice(address: string, port: number): string {
    return [
        "No load balancer will be created (endpoint.kind: external): your external load balancer must listen " +
            `on ${address}:${port} and forward to the control planes.`,
        "This cannot be changed after the first `pulumi up`. If you have none, run init again with --replace and --load-balancers: two hosts, or `control-planes`.",
    ].join("\n");
}
