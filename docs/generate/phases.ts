import { HOST_ACTIONS, ROLLING_ACTIONS } from "../../maintenance/actions/actions";
import { FENCE_HOST } from "../../maintenance/actions/outOfService/fence";
import { FENCE_SEQUENCE } from "../../maintenance/actions/outOfService/fencePhases";
import { departureOf } from "../../maintenance/actions/leave/departure";
import { DESTROY } from "../../maintenance/actions/leave/destroy";
import { REBOOT } from "../../maintenance/actions/reboot/reboot";
import { SHUTDOWN } from "../../maintenance/actions/shutdown/shutdownPhases";
import { START } from "../../maintenance/actions/shutdown/startPhases";
import { type Action, allSteps, type Sequence, type Sequences } from "../../maintenance/engine/action";
import type { RunPlan } from "../../maintenance/engine/plan";
import { planHeading, planText } from "../../maintenance/rolling/planText";
import type { Context, HostScope } from "../../maintenance/phases/hostScope";
import { purposeOf } from "../../maintenance/report/availability/looks";
import { code, head, table } from "./markdown";

/** A minimal scope for the phases' titles, which read only the host's name. */
const HOST = {
    host: { name: "HOST" },
    settings: { mistaken: ["HOST"] },
    notes: { read: () => undefined },
} as unknown as HostScope<Context>;

function rows(sequence: Sequence<Context>): string[][] {
    return allSteps(sequence).flatMap((group, index) =>
        group.map(({ name, purpose, title, undo }) => [
            String(index + 1),
            code(name),
            title(HOST),
            purposeOf({ phase: name, purpose }),
            undo === undefined ? "" : "rolled back",
        ]),
    );
}

function section(title: string, sequences: Sequences<Context>): string[] {
    const roles = Object.entries(sequences).flatMap(([role, sequence]) => [
        `### ${title}: ${role}${sequence.lockstep ? " (lockstep)" : ""}`,
        table(["Step", "Phase", "What it does", "Purpose", "In a rollback"], rows(sequence)),
    ]);
    return [`## ${title}`, ...roles];
}

function titleOf({ command, where }: Action<Context>): string {
    return where === undefined ? command : `${command} ${where}`;
}

/** The removal sequence of each role, for a healthy host on which no step has run yet. */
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
        "The phases of each command, in order. Phases with the same step number run concurrently. In a lockstep sequence, each phase finishes on all hosts before the next one starts. [Rolling reboots](../guide/reboot.md) and [Disaster recovery](../operations/disaster-recovery.md) explain them. On the lab, `quorate reboot --dry-run` prints:",
        `\`\`\`\n${planHeading(REBOOT)}\n${planText(LAB, REBOOT)}\n\`\`\``,
        ...[...ROLLING_ACTIONS, ...HOST_ACTIONS, SHUTDOWN, START].flatMap((action) =>
            section(titleOf(action), action.sequences),
        ),
        ...section(FENCE_HOST.command, { "any role": FENCE_SEQUENCE }),
        "`quorate repair` runs these phases, and then those of `quorate undrain`.",
        ...section("A host leaves", departures()),
        "A dead host skips the phases that need it. The next `pulumi up` finishes an interrupted removal.",
        ...section(DESTROY.command, DESTROY.sequences),
    ].join("\n\n");
}
