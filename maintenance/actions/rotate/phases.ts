import { Duration } from "../../../model/duration";
import { inventoryHosts } from "../../../model/inventory";
import type { Stage } from "../../../steps/rotation/rotationScripts";
import { onAllHosts } from "../../base/concurrently";
import type { Phase } from "../../base/phase";
import type { LockstepSequence, Sequence, Sequences } from "../../engine/action";
import { prepareCertificates } from "../../phases/certificates/renewal";
import { isRenewed } from "../../phases/certificates/renewedNotes";
import type { HostScope, Scope as AnyScope } from "../../phases/hostScope";
import { awaitNode } from "../../phases/node/awaitNode";
import { rotatedHosts, type RotationContext } from "./settings";

// A stage of a rotation is a certificate renewal that first puts the stage's files in place, with a step for the whole
// cluster before and after it.

type Scope = AnyScope<RotationContext>;
type OnHost = HostScope<RotationContext>;

/** client-go reads a pod's token from its file this often. */
const TOKEN_REREAD = Duration.seconds(60);

const controlPlanes = ({ inventory }: Scope): string[] =>
    inventoryHosts(inventory, "control-plane").map(({ name }) => name);
const isAt = ({ settings }: Scope, stage: Stage): boolean => settings.rotation.stage === stage;
const hasAuthorities = ({ settings }: Scope): boolean => settings.rotation.scope === "all";

/** A control plane that takes part in a rotation, if any does. */
async function keeperOf(scope: Scope): Promise<string | undefined> {
    const hosts = controlPlanes(scope);
    const found = await Promise.all(hosts.map((host) => scope.ports.rotation.progress(host)));
    return hosts.find((_, index) => found[index] !== undefined);
}

async function requireKeeper(scope: Scope): Promise<string> {
    const keeper = await keeperOf(scope);
    if (keeper === undefined) throw new Error("no control plane has the keys of this rotation; see `quorate status`");
    return keeper;
}

const snapshot: Phase<Scope> = {
    name: "snapshot",
    purpose: "check",
    title: () => "take an etcd snapshot, and verify its stored copies",
    shouldRun: ({ settings }) => settings.rotation.snapshot,
    async run(scope) {
        const { id, stage } = scope.settings.rotation;
        const label = `${stage === "clean" ? "after" : "before"} rotation ${id}`;
        const name = await scope.ports.releases.snapshot(label, scope.progress.report, scope.progress.warn);
        scope.progress.report(`the snapshot is ${name}`);
    },
};

const distributeKeys: Phase<Scope> = {
    name: "distribute-keys",
    purpose: "change",
    keepsServing: true,
    title: () => "create the new keys once, and give each host what its role needs",
    async run(scope) {
        const { rotation } = scope.ports;
        const { id, scope: keys } = scope.settings.rotation;
        const [first = ""] = controlPlanes(scope);
        if (isAt(scope, "trust") && (await keeperOf(scope)) === undefined) await rotation.create(first, id, keys);
        const hosts = rotatedHosts(scope.inventory, keys).map(({ name }) => name);
        await rotation.distribute(await requireKeeper(scope), hosts, id);
    },
};

function publishAuthorities(restartsMetrics: boolean): Phase<Scope> {
    return {
        name: "publish-authorities",
        purpose: "change",
        keepsServing: true,
        title: () =>
            restartsMetrics
                ? "before the switch: publish both CAs, and restart quorate's metrics-server"
                : "remove the old CAs from cluster-info and extension-apiserver-authentication",
        shouldRun: (scope) => hasAuthorities(scope) && (!restartsMetrics || isAt(scope, "switch")),
        async run(scope) {
            const { ports, settings } = scope;
            const host = await requireKeeper(scope);
            await ports.rotation.publish(host, settings.rotation.id, restartsMetrics, scope.progress.report);
        },
    };
}

/** It precedes each control plane, and not only the first: a resumed run may find data that was restored meanwhile. */
const leaveOldKeys: Phase<OnHost> = {
    name: "leave-old-keys",
    purpose: "check",
    title: () => "before the retirement: re-encrypt the Secrets, reissue the token Secrets, and compact etcd",
    // It needs the host's API server, which a later phase stops.
    shouldRun: (scope) => isAt(scope, "retire") && !scope.hasFinished(leaveOldKeys.name),
    async run(scope) {
        const { host, ports, settings, progress } = scope;
        const reissued = await ports.rotation.leaveOldKeys(host.name, settings.rotation.id, scope.progress.report);
        if (reissued.length > 0)
            progress.warn(
                `these Secrets have new tokens; replace their copies outside the cluster: ${reissued.join(", ")}`,
            );
    },
};

/** A control plane's kubelet got its certificates and its pods' tokens while other control planes still signed with the old keys. */
const renewKubelets: Phase<Scope> = {
    name: "renew-kubelets",
    purpose: "change",
    keepsServing: true,
    title: () => "renew the kubelets of the control planes once more, and let pods read their new tokens",
    shouldRun: hasAuthorities,
    async run(scope) {
        const { certificates, clock } = scope.ports;
        for (const host of inventoryHosts(scope.inventory, "control-plane")) {
            await certificates.prepare(host.name);
            await certificates.renewKubelet(host.name, scope.progress.report);
            await awaitNode.run({ ...scope, host });
        }
        await clock.pause(TOKEN_REREAD.milliseconds);
    },
};

const recordSwitch: Phase<Scope> = {
    name: "record-switch",
    purpose: "proof",
    title: () => "record that every host uses the new keys",
    async run(scope) {
        const { ports, settings } = scope;
        await onAllHosts(controlPlanes(scope), (host) => ports.rotation.mark(host, settings.rotation.id, "switched"));
    },
};

const forgetKeys: Phase<Scope> = {
    name: "forget-keys",
    purpose: "change",
    keepsServing: true,
    title: () => "delete the old keys from every host",
    async run(scope) {
        const { id, scope: keys } = scope.settings.rotation;
        const { rotation } = scope.ports;
        const last = controlPlanes(scope);
        // Until the last control plane has forgotten the rotation, a host without its files counts as finished.
        await onAllHosts(last, async (host) => (await rotation.progress(host)) && rotation.mark(host, id, "finished"));
        const others = rotatedHosts(scope.inventory, keys).flatMap(({ name }) => (last.includes(name) ? [] : name));
        for (const hosts of [others, last]) await onAllHosts(hosts, (host) => rotation.forget(host, id));
    },
};

const recordStage: Phase<OnHost> = {
    name: "record-stage",
    purpose: "proof",
    title: ({ host }) => `record the stage on ${host.name}`,
    run: (scope) => scope.ports.rotation.mark(scope.host.name, scope.settings.rotation.id, stageOf(scope)),
};

function stageOf({ settings: { rotation } }: Scope): Stage {
    if (rotation.stage === "clean") throw new Error("this run changes no host's keys");
    return rotation.stage;
}

/** A control plane signs for its own kubelet, and cannot if an interrupted stage has installed the CA without its key. */
const prepareWithWholeKeys: Phase<OnHost> = {
    ...prepareCertificates,
    async run(scope) {
        const { host, ports, settings } = scope;
        if (host.role === "control-plane" && (await ports.rotation.progress(host.name))?.applied === stageOf(scope))
            await ports.rotation.apply(host.name, settings.rotation.id, stageOf(scope), scope.progress.report);
        await prepareCertificates.run(scope);
    },
};

/** A renewal's sequence, whose change first puts the files of the stage in place. */
function withKeys(role: string, { away, change, back }: Sequence): Sequence<RotationContext> {
    const rotateKeys: Phase<OnHost> = {
        ...change,
        name: "rotate-keys",
        title: ({ host }) => `install the keys of the stage on ${host.name}, and renew its certificates`,
        async run(scope) {
            const { host, ports, settings } = scope;
            if (!isRenewed(scope)) {
                await scope.confirmOut();
                await ports.rotation.apply(host.name, settings.rotation.id, stageOf(scope), scope.progress.report);
            }
            await change.run(scope);
        },
    };
    const prepared = away.map((group) =>
        group.map((phase) => (phase === prepareCertificates ? prepareWithWholeKeys : phase)),
    );
    return {
        away: [...(role === "control-plane" ? [[leaveOldKeys]] : []), ...prepared],
        change: rotateKeys,
        back: [...back, [recordStage]],
    };
}

/** None of these steps leaves anything half done, so a failure releases the lock. */
function forCluster(change: Phase<Scope>, ...back: readonly Phase<Scope>[]): LockstepSequence<RotationContext> {
    return { lockstep: true, away: [], change, back: back.map((phase) => [phase]), rollback: "always" };
}

/** The sequences of a rotation, from those of a renewal. */
export function rotationSequences(renewal: Sequences): Sequences<RotationContext> {
    const hosts = Object.entries(renewal).filter(([role]) => role !== "load-balancer");
    return {
        prepare: forCluster(snapshot, distributeKeys, publishAuthorities(true)),
        ...Object.fromEntries(hosts.map(([role, sequence]) => [role, withKeys(role, sequence)])),
        kubelets: forCluster(renewKubelets, recordSwitch),
        publish: forCluster(publishAuthorities(false)),
        clean: forCluster(snapshot, forgetKeys),
    };
}
