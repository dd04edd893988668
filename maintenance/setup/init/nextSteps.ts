import type { ClusterConfig } from "../../../model/clusterConfig";
import { SNAPSHOT_SECRETS } from "../../../model/snapshotSecrets";
import { folderBackend } from "../../../model/stateBackend";
import { CATALOGUE_DATE } from "../../../steps/artifacts/catalogue";

const STATE = "$HOME/pulumi-state";
const KEY = "~/.ssh/id_ed25519";
const PASSPHRASE = "~/.quorate-passphrase";

/**
 * The files that were written, and the commands that create the cluster from them.
 * @param hasAgent whether an SSH agent is available; otherwise a private key must be stored
 */
export function nextSteps(stack: string, config: ClusterConfig, files: readonly string[], hasAgent: boolean): string {
    const login = `--stack ${stack}${hasAgent ? "" : ` --identity ${KEY}`}`;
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
        ...config.snapshots.stores.map(({ kind, name }) => {
            const command = `pulumi config set --secret --path ${SNAPSHOT_SECRETS}.stores.${name} --stack ${stack}`;
            return kind === "s3"
                ? [command, "asks for the bucket's secret access key"]
                : [`${command} < ~/.ssh/snapshots`, "a key without a passphrase that logs in only to the SFTP server"];
        }),
        [`pulumi preview --stack ${stack}`, "shows what would be created; contacts no host"],
        [`pulumi up --stack ${stack}`, "creates the cluster"],
        [`quorate status ${login}`, "checks the cluster's health"],
        [`quorate snapshot verify ${login} --deep`, "shows that the snapshot key decrypts the first snapshot"],
    ];
    const lines = steps.map(([command, purpose]) => `  # ${purpose}\n  ${command}`);
    const [http, https] = config.endpoint.ingress.map(({ port, targetPort = port }) => targetPort);
    const ingress =
        "Then install an ingress controller (docs/guide/workloads.md in the package), or set `endpoint.ingress: []`. It " +
        `must listen on port ${http} for HTTP and ${https} for HTTPS: \`quorate reboot\` refuses while either is unused.`;
    return `Wrote ${files.join(", ")}\n\nNext steps:\n${lines.join("\n")}\n\n${ingress}\n`;
}

const NO_STORE =
    "The snapshots would be lost with the control planes. `quorate status` reports a problem until you add " +
    "`snapshots.stores`, or run init again with --replace and --snapshot-store.";

/** Says where the secret key of the snapshots is, to keep it safe, and whether a store is missing. */
export function snapshotNotice(keyFile: string, { snapshots }: ClusterConfig): string {
    return [
        "The control planes will take an etcd snapshot every hour. Only this key decrypts them:",
        `  ${keyFile}`,
        "Keep a copy of it in a safe place, outside the cluster and git. Without it, no snapshot can be restored.",
        "To test that copy, pass it to the last step with --key.",
        ...(snapshots.stores.length > 0 || snapshots.allowLocalOnly ? [] : ["", NO_STORE]),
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
