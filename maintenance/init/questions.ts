import { commonNetwork, hostsOf, ON_CONTROL_PLANES, type Answers } from "./answers";

type Ask = (question: string) => Promise<string>;
type SoFar = Pick<Answers, "stack" | "loadBalancers" | "controlPlanes" | "workers">;

interface Question {
    readonly key: keyof Answers;
    readonly text: (soFar: SoFar) => string;
    /** The answer when nothing is said. */
    readonly otherwise?: (soFar: SoFar) => string;
}

/** What is to be known for a cluster, in this order. */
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

/** Said to take back an earlier answer; only where nothing may be said, too. */
export const NONE = "none";

/** Answers, and which of them to ask for again. */
export interface Round {
    readonly answers: Answers;
    readonly wrong: readonly (keyof Answers)[];
}

/**
 * All answers: those that are given, and the others from whoever is asked, else what holds when nothing is said.
 * @param earlier a round that failed: only its wrong answers are asked for, and defaults follow the new answers
 */
export async function answersTo(given: Partial<Answers>, ask?: Ask, earlier?: Round): Promise<Answers> {
    const answers = { stack: "", name: "", loadBalancers: "", controlPlanes: "", workers: "", endpoint: "" };
    const all: Answers = { ...answers, network: "", sshUser: "", sshPort: "" };
    const soFar: { -readonly [key in keyof Answers]: string } = { ...all };
    for (const question of QUESTIONS) {
        const { key, text, otherwise } = question;
        const usual = usualAnswer(question, soFar, earlier?.answers);
        const asks = earlier === undefined || earlier.wrong.includes(key) ? ask : undefined;
        const said = (given[key] ?? (await asks?.(`${text(soFar)}${usual && ` [${usual}]`}: `)))?.trim();
        soFar[key] = said === NONE && otherwise === undefined ? "" : said || usual;
    }
    return soFar;
}

/** What was said before; where that was nothing, what follows from the other answers as they are now. */
function usualAnswer({ key, otherwise }: Question, soFar: SoFar, before: Answers | undefined): string {
    const wasSaid = before !== undefined && before[key] !== otherwise?.(before);
    return wasSaid ? before[key] : (otherwise?.(soFar) ?? "");
}
