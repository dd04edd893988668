import { Command, Option } from "commander";
import type { Io } from "../../base/io";
import { addClusterOptions, inGroup } from "../options/commonOptions";
import { ACCEPT_DOWNTIME_OPTION, BATCH_OPTION, readyTimeoutOption, STRICT_OPTION } from "../options/drainOptions";
import { addExamples } from "../options/examples";
import { NEW_RUN_OPTIONS, RUN_OPTIONS } from "../options/runOptions";
import type { RotateOptions } from "./runRotate";

/** `quorate rotate`: replaces the cluster's keys. */
export function rotateCommand(io: Io): Command {
    const command = new Command("rotate")
        .summary("replace the CAs, the service account key and the encryption key")
        .description(
            "Makes every host trust new keys, and then use them. The old keys keep working until --finish, so that clients can get new kubeconfigs. Each stage restarts the servers as `quorate certs renew` does, and no pod is evicted. A rotation cannot be undone; if it stops, run the same command again.\nIt replaces no SSH key, no key or credential of snapshots, and no value that you have stored in a Secret.",
        );
    addClusterOptions(command);
    [
        ...inGroup("Which keys:", [
            new Option("--finish", "retire the old keys: every credential from before is rejected"),
            new Option("--only-encryption", "only the key that encrypts Secrets in etcd"),
        ]),
        ...NEW_RUN_OPTIONS,
        ...inGroup("The run:", [
            new Option("--no-snapshot", "take no etcd snapshot before and after the rotation").default(true),
            BATCH_OPTION,
            STRICT_OPTION,
            ACCEPT_DOWNTIME_OPTION,
        ]),
        ...inGroup("Verification and timeouts:", [readyTimeoutOption("node, pods, certificates")]),
        ...RUN_OPTIONS,
    ].forEach((option) => command.addOption(option));
    addExamples(command, [
        ["--stack prod", "start to use new keys, and print the next steps"],
        ["--cluster cluster.yaml --finish", "retire the old keys"],
    ]);
    return command.action(async (options: RotateOptions) => {
        const { withCluster } = require("../session") as typeof import("../session");
        const { rotateKeys } = require("./runRotate") as typeof import("./runRotate");
        io.exit(await withCluster(options, io, (cluster) => rotateKeys(cluster, options, io)));
    });
}
