import { commonNetwork, hostsOf, NONE, ON_CONTROL_PLANES, type Answers } from "./answers";
import { STORE_FORMS } from "./store";

interface Question {
    readonly key: keyof Answers;
    readonly text: (answers: Answers) => string;
    /** The default answer, which may depend on the answers to earlier questions. Without one, {@link NONE} clears the answer. */
    readonly otherwise?: (answers: Answers) => string;
}

/** The questions, in the order in which they are asked. */
export const QUESTIONS: readonly Question[] = [
    { key: "stack", text: () => "Pulumi stack name (also names the stack file)", otherwise: () => "prod" },
    { key: "name", text: () => "Cluster name", otherwise: ({ stack }) => stack },
    {
        key: "loadBalancers",
        text: () =>
            "\n" +
            "Enter hosts as space-separated addresses, or as NAME=ADDRESS.\n" +
            "Load balancers: two hosts that hold the virtual IP and forward requests. If you have few hosts, " +
            `enter \`${ON_CONTROL_PLANES}\` to run them on the control planes. Leave empty if you have an ` +
            "external load balancer",
    },
    {
        key: "controlPlanes",
        text: () =>
            "Control planes: three, five or seven hosts that each run the Kubernetes control plane and an etcd member",
    },
    { key: "workers", text: () => "Workers: hosts for your pods. Without any, pods run on the control planes" },
    {
        key: "endpoint",
        text: ({ loadBalancers }) =>
            loadBalancers === ""
                ? "\nAddress of your external load balancer, which forwards port 6443 to the control planes"
                : "\n" +
                  "Virtual IP (VIP): an unused address in the hosts' network. The load balancers hold it, and " +
                  "clients connect to it",
    },
    {
        key: "network",
        text: () => "Network that contains all hosts",
        otherwise: (answers) => commonNetwork(hostsOf(answers).map(({ address }) => address)),
    },
    {
        key: "sshUser",
        text: () => "SSH user: root, or a user with passwordless sudo",
        otherwise: () => "root",
    },
    { key: "sshPort", text: () => "SSH port of all hosts", otherwise: () => "22" },
    {
        key: "snapshotStore",
        text: () =>
            `\nWhere to store etcd snapshots, so that they survive the loss of the hosts.\nEnter ${STORE_FORMS}`,
        otherwise: () => "",
    },
];

/** What was typed, with a default for each answer that is missing or empty. */
export function withDefaults(typed: Partial<Answers>): Answers {
    const answers = {} as Record<keyof Answers, string>;
    for (const { key, otherwise } of QUESTIONS) {
        const answer = typed[key]?.trim() ?? "";
        answers[key] = answer === NONE && otherwise === undefined ? "" : answer || (otherwise?.(answers) ?? "");
    }
    return answers;
}
