import {
    RemoteError,
    UnreachableError,
    type ExecOptions,
    type ExecResult,
    type Remote,
    type RemoteHost,
} from "../../maintenance/adapters/ssh/remote";

/** A host's responses. The first entry whose key is part of the command applies. */
export type Script = Readonly<Record<string, Partial<ExecResult>>>;

/** Hosts that respond from a script, and record their commands. */
export class FakeRemote implements Remote {
    readonly requests: { readonly host: string; readonly command: string; readonly stdin: string | undefined }[] = [];

    /** @param unreachable the names of unreachable hosts */
    constructor(
        private readonly script: Script,
        private readonly unreachable: readonly string[] = [],
    ) {}

    async exec(host: RemoteHost, command: string, options: ExecOptions = {}): Promise<ExecResult> {
        this.requests.push({ host: host.name, command, stdin: options.stdin });
        if (this.unreachable.includes(host.name))
            throw new UnreachableError(host.name, `cannot connect to SSH at ${host.address}:22`);
        const text = `${command}\n${options.stdin ?? ""}`;
        const answer = Object.entries(this.script).find(([part]) => text.includes(part))?.[1];
        if (answer === undefined) throw new RemoteError(host.name, `no answer is scripted for: ${command}`);
        return { code: 0, stdout: "", stderr: "", ...answer };
    }

    close(): void {
        // The fake has no connections to close.
    }
}
