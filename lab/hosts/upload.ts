import { run } from "../process";
import type { LabHost } from "../topology";
import { sshOptions } from "./keys";

type Target = Pick<LabHost, "address">;

/** Runs a command on a host as root, with a file of the machine as its standard input. @param ssh the client, with its options */
export async function upload(
    { address }: Target,
    file: string,
    command: string,
    ssh: readonly string[] = ["ssh", ...sshOptions()],
): Promise<void> {
    await run("sh", ["-c", 'exec "$@" <"$0"', file, ...ssh, `root@${address}`, command]);
}

/** Imports an image archive of the machine into a node's containerd. */
export function importImage(host: Target, archive: string, ssh?: readonly string[]): Promise<void> {
    return upload(host, archive, "ctr --namespace k8s.io images import -", ssh);
}
