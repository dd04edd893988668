import { Command, Option } from "commander";
import type { Io } from "../../../base/io";
import { addClusterOptions, type ClusterOptions, inGroup } from "../../options/commonOptions";
import { addExamples } from "../../options/examples";
import { keyOption, selectorOption } from "../../options/runOptions";
import type { CreateSnapshotOptions } from "./runSnapshotCreate";
import type { PruneSnapshotsOptions } from "./runSnapshotPrune";
import type { PullSnapshotOptions } from "./runSnapshotPull";
import type { VerifySnapshotOptions } from "./runSnapshotVerify";

const hosts = () => require("../../hostsOfCluster") as typeof import("../../hostsOfCluster");

/** `quorate snapshot`: takes, lists, verifies, downloads and prunes etcd snapshots. */
export function snapshotCommand(io: Io): Command {
    return new Command("snapshot")
        .summary("create, list, verify and download etcd snapshots")
        .description(
            "Control planes take snapshots on a schedule once `snapshots.recipients` is configured. These commands reach them over SSH and need no API server.",
        )
        .addCommand(createCommand(io))
        .addCommand(listCommand(io))
        .addCommand(verifyCommand(io))
        .addCommand(pullCommand(io))
        .addCommand(pruneCommand(io));
}

function subcommand(
    name: string,
    summary: string,
    description: string,
    example: readonly [options: string, purpose: string],
): Command {
    const command = new Command(name).summary(summary).description(description);
    addExamples(command, [example]);
    return addClusterOptions(command, { meaning: "timeout for each short query to a host", value: "1m" });
}

function createCommand(io: Io): Command {
    const command = subcommand(
        "create",
        "take an on-demand snapshot",
        "Takes a snapshot from one etcd member, checks it, uploads it to every store and prints its name. On-demand snapshots have their own retention, `snapshots.keep.onDemand`.",
        ["--cluster cluster.yaml --label before-upgrade", "before a risky change"],
    );
    inGroup("The snapshot:", [
        new Option("--host <name>", "control plane that takes the snapshot (default: the first available one)"),
        selectorOption("select that control plane by a label selector that matches exactly one node"),
        new Option("--label <text>", "note that `snapshot list` shows; stored unencrypted, at most 63 characters"),
    ]).forEach((option) => command.addOption(option));
    return command.action(async (options: CreateSnapshotOptions) => {
        const { createSnapshot } = require("./runSnapshotCreate") as typeof import("./runSnapshotCreate");
        // The session loads every action, and only the selector needs it.
        const session = () => require("../../session") as typeof import("../../session");
        const { host: named, selector } = options;
        const host = selector === undefined ? named : await session().selectedHost(named, options, io);
        const request = { ...options, host };
        io.exit(await hosts().withSnapshots(options, io, (cluster) => createSnapshot(cluster, request, io)));
    });
}

function listCommand(io: Io): Command {
    return subcommand(
        "list",
        "list snapshots and where they are stored",
        "Lists the snapshots of clusters with this name in all stores, newest first.\nExits with 4 when a store cannot be listed.",
        ["--cluster cluster.yaml -o json", "as JSON, for scripts"],
    ).action(async (options: ClusterOptions) => {
        const { listSnapshots } = require("./runSnapshotList") as typeof import("./runSnapshotList");
        io.exit(await hosts().withSnapshots(options, io, (cluster) => listSnapshots(cluster, options, io)));
    });
}

function verifyCommand(io: Io): Command {
    const command = subcommand(
        "verify",
        "check that a snapshot is intact and can be restored",
        "A control plane reads every stored copy of a snapshot and compares its checksum with the manifest. With the secret key, it also decrypts one copy. The key stays on this machine: the host gets a key for that file only.\nExits with 4 when a copy is damaged or the snapshot cannot be restored.",
        ["--cluster cluster.yaml --key snapshots.key --deep", "test that the newest snapshot can be restored"],
    ).argument("[name]", "snapshot name from `quorate snapshot list` (default: the newest)");
    inGroup("Verification:", [
        new Option("--file <file>", "verify a snapshot that `snapshot pull` downloaded: NAME.tar.zst.age or NAME.json"),
        keyOption("age secret key: decrypt the snapshot, and check its database and keys"),
        new Option("--deep", "also restore it into a temporary etcd, and count its objects").default(false),
    ]).forEach((option) => command.addOption(option));
    return command.action(async (name: string | undefined, options: VerifySnapshotOptions) => {
        const { runSnapshotVerify } = require("./runSnapshotVerify") as typeof import("./runSnapshotVerify");
        io.exit(await runSnapshotVerify(name, options, io));
    });
}

function pullCommand(io: Io): Command {
    const command = subcommand(
        "pull",
        "download a snapshot to this machine",
        "Downloads a snapshot, still encrypted, with its manifest, and verifies its checksum. An interrupted download leaves no file under the final name.",
        ["--cluster cluster.yaml --to /media/usb", "copy the newest snapshot to a USB disk"],
    ).argument("[name]", "snapshot name from `quorate snapshot list` (default: the newest)");
    inGroup("The snapshot:", [
        new Option("--to <dir>", "destination directory").default(".", "the current directory"),
    ]).forEach((option) => command.addOption(option));
    return command.action(async (name: string | undefined, options: PullSnapshotOptions) => {
        const { pullSnapshot } = require("./runSnapshotPull") as typeof import("./runSnapshotPull");
        io.exit(await hosts().withSnapshots(options, io, (cluster) => pullSnapshot(cluster, name, options, io)));
    });
}

function pruneCommand(io: Io): Command {
    const command = subcommand(
        "prune",
        "delete snapshots outside the retention policy",
        "Applies the retention policy now, as happens after every snapshot; use it after changing `snapshots.keep`. The newest snapshot and those of other clusters are always kept.",
        ["--cluster cluster.yaml --dry-run", "show what would be deleted"],
    );
    inGroup("The snapshots:", [
        new Option("--dry-run", "print what would be deleted, and why the rest is kept").default(false),
    ]).forEach((option) => command.addOption(option));
    return command.action(async (options: PruneSnapshotsOptions) => {
        const { pruneSnapshots } = require("./runSnapshotPrune") as typeof import("./runSnapshotPrune");
        io.exit(await hosts().withSnapshots(options, io, (cluster) => pruneSnapshots(cluster, options, io)));
    });
}
