import { commonNetwork, hostsOf, ON_CONTROL_PLANES, type Answers } from "./answers";

type Ask = (question: string) => Promise<string>;
type SoFar = Pick<Answers, "stack" | "loadBalancers" | "controlPlanes" | "workers">;

interface Question {
    readonly key: keyof Answers;
    readonly text: (soFar: SoFar) => string;
    /** The default answer. */
    readonly otherwise?: (soFar: SoFar) => string;
}

/** The questions, in the order in which they are asked. */
const QUESTIONS: readonly Question[] = [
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
        otherwise: (soFar) => commonNetwork(hostsOf(soFar).map(({ address }) => address)),
    },
    {
        key: "sshUser",
        text: () => "SSH user: root, or a user with passwordless sudo",
        otherwise: () => "root",
    },
    { key: "sshPort", text: () => "SSH port of all hosts", otherwise: () => "22" },
];

/** Clears an earlier answer. Accepted only for optional questions. */
export const NONE = "none";

/** Answers, and which of them to ask for again. */
export interface Round {
    readonly answers: Answers;
    readonly wrong: readonly (keyof Answers)[];
}

/**
 * Completes the given answers by prompting, or with defaults if there is no prompt.
 * @param earlier a round that failed validation: only its wrong answers are asked again, and defaults follow the new
 * answers
 */
export async function answersTo(given: Partial<Answers>, ask?: Ask, earlier?: Round): Promise<Answers> {
    const answers = { stack: "", name: "", loadBalancers: "", controlPlanes: "", workers: "", endpoint: "" };
    const all: Answers = { ...answers, network: "", sshUser: "", sshPort: "" };
    const soFar: { -readonly [key in keyof Answers]: string } = { ...all };
    for (const question of QUESTIONS) {
        const { key, text, otherwise } = question;
        const usual = defaultAnswer(question, soFar, earlier?.answers);
        const asks = earlier === undefined || earlier.wrong.includes(key) ? ask : undefined;
        const answer = (given[key] ?? (await asks?.(`${text(soFar)}${usual && ` [${usual}]`}: `)))?.trim();
        soFar[key] = answer === NONE && otherwise === undefined ? "" : answer || usual;
    }
    return soFar;
}

/** The previous answer, or else the default that follows from the current answers. */
function defaultAnswer({ key, otherwise }: Question, soFar: SoFar, before: Answers | undefined): string {
    const wasEntered = before !== undefined && before[key] !== otherwise?.(before);
    return wasEntered ? before[key] : (otherwise?.(soFar) ?? "");
}
