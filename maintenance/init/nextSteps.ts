import { folderBackend } from "../../model/stateBackend";

const STATE = "/srv/pulumi-state";
const KEY = "~/.ssh/id_ed25519";
const PASSPHRASE = "~/.quorate-passphrase";
const INGRESS =
    "Then give it an ingress proxy (docs/guide/workloads.md), or write `endpoint.ingress: []`: `quorate reboot` refuses while a frontend has none behind it.";

/**
 * What was written, and the way from there to a cluster.
 * @param hasAgent whether an SSH agent signs; else a key has to be stored
 */
export function nextSteps(stack: string, files: readonly string[], hasAgent: boolean): string {
    const steps = [
        [
            `mkdir -p ${STATE} && pulumi login '${folderBackend(STATE)}'`,
            "once: where Pulumi keeps what it has made; or s3://..., or another backend",
        ],
        [
            `(umask 077; set -C; head -c 24 /dev/urandom | base64 > ${PASSPHRASE})`,
            "once: what encrypts the stack's secrets; keep a copy of it elsewhere",
        ],
        [`export PULUMI_CONFIG_PASSPHRASE_FILE=${PASSPHRASE}`, "in every shell in which you use Pulumi or quorate"],
        [`pulumi stack init ${stack}`, "makes the stack of this file"],
        ...(hasAgent
            ? []
            : [
                  [
                      `pulumi config set --secret quorate:sshPrivateKey --stack ${stack} < ${KEY}`,
                      "no SSH agent runs here; this stores a key that has no passphrase, encrypted",
                  ],
              ]),
        [`pulumi preview --stack ${stack}`, "what would be made; looks at no host"],
        [`pulumi up --stack ${stack}`, "makes the cluster"],
        [`npx quorate status --stack ${stack}${hasAgent ? "" : ` --identity ${KEY}`}`, "says whether it is well"],
    ];
    const lines = steps.map(([command, purpose]) => `  # ${purpose}\n  ${command}`);
    return `Written: ${files.join(", ")}\n\nWhat is next:\n${lines.join("\n")}\n\n${INGRESS}\n`;
}

/** What it means to have named no load balancers, and how to get some while that is still possible. */
export function ownBalancerNotice(address: string, port: number): string {
    return [
        `No load balancer is made (endpoint.kind: external): your own must answer at ${address}:${port} and pass that on to the control planes.`,
        "This cannot be changed after the first `pulumi up`. If you have none, run init again with --replace and --load-balancers: two hosts, or `control-planes`.",
    ].join("\n");
}
