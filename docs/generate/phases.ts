import { loadActions } from "../../maintenance/actions/actions";
import { departureOf } from "../../maintenance/actions/leave/departure";
import { REBOOT } from "../../maintenance/actions/reboot/reboot";
import { purposeOf } from "../../maintenance/report/availability/looks";
import type { Action } from "../../maintenance/engine/action";
import type { RunPlan } from "../../maintenance/engine/plan";
import { planText } from "../../maintenance/engine/planText";
import { allSteps, type Sequence } from "../../maintenance/engine/sequence";
import { code, head, table } from "./markdown";

/** Titles name the host, and nothing else of the run. */
const HOST = { host: { name: "HOST" } } as Parameters<Sequence["change"]["title"]>[0];

function rows(sequence: Sequence): string[][] {
    return allSteps(sequence).flatMap((together, index) =>
        together.map(({ name, purpose, title, undo }) => [
            String(index + 1),
            code(name),
            title(HOST),
            purposeOf({ phase: name, purpose }),
            undo === undefined ? "" : "put back",
        ]),
    );
}

function section(title: string, sequences: Action["sequences"]): string[] {
    const roles = Object.entries(sequences).flatMap(([role, sequence]) => [
        `### ${title}: ${role}`,
        table(["Step", "Phase", "What it does", "Purpose", "When the run turns back"], rows(sequence)),
    ]);
    return [`## ${title}`, ...roles];
}

function titleOf({ command, where }: Action): string {
    return where === undefined ? command : `${command} ${where}`;
}

/** Of hosts that live, and of which nothing is gone yet. */
function departures(): Action["sequences"] {
    const roles = ["worker", "control-plane", "load-balancer"] as const;
    const whole = { onHost: true, node: true, nodeReady: true };
    return Object.assign(
        {},
        ...roles.map((role) => {
            const runs = { member: role === "control-plane", balances: role === "load-balancer" };
            return departureOf({ ...whole, ...runs, role })?.sequences;
        }),
    ) as Action["sequences"];
}

/** The plan of the lab's eight hosts. */
const LAB: RunPlan = {
    steps: [
        ...["w1", "w2", "w3"].map((host) => ({ role: "worker" as const, hosts: [host] })),
        ...["cp1", "cp3", "cp2"].map((host) => ({ role: "control-plane" as const, hosts: [host] })),
        ...["lb2", "lb1"].map((host) => ({ role: "load-balancer" as const, hosts: [host] })),
    ],
    skipped: [],
};

/** The reference of what each action does with a host of each role. */
export function phasesPage(): string {
    return [
        head("Phases of maintenance"),
        "What is done with each host, in order. Phases of one step go side by side. [Rolling reboots](../guide/reboot.md) says what they are for. A dry run names them all; of the lab `quorate reboot --dry-run` prints",
        `\`\`\`\n${planText(LAB, REBOOT)}\n\`\`\``,
        ...loadActions().flatMap((action) => section(titleOf(action), action.sequences)),
        ...section("A host leaves", departures()),
        "A host that is dead leaves without what only a living one can do. A departure that broke off goes on, at the next `pulumi up`, with what is left of it.",
    ].join("\n\n");
}
