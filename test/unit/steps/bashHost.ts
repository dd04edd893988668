import { execFile, spawnSync } from "node:child_process";
import {
    chmodSync,
    cpSync,
    existsSync,
    mkdirSync,
    mkdtempSync,
    readFileSync,
    readdirSync,
    readlinkSync,
    rmSync,
    statSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import os from "node:os";
import path from "node:path";
import { type HostScript, renderHostScript } from "../../../steps/hostScript";

/** The absolute paths that steps write to. Tests move them into a temporary directory. */
const HOST_PATHS = /(?<![\w./}])\/(etc|opt|root|run|sys\/fs\/cgroup(?=\/\*)|usr\/local|var)(?=\/)/g;

/**
 * A step starts hundreds of programs. With `LC_ALL`, each would load twelve locale files. No test can see a flush to the disk, so
 * `sync` only checks that its files exist.
 */
const ENVIRONMENT = {
    LC_CTYPE: "C.UTF-8",
    "BASH_FUNC_sync%%": "() { local file; for file; do [[ $file == -* || -e $file ]] || return; done; }",
};

/** Copies symbolic links unchanged. */
const COPIED = { recursive: true, verbatimSymlinks: true } as const;

export interface Finished {
    readonly code: number | null;
    readonly stdout: string;
    readonly stderr: string;
}

/**
 * A fake host made of a directory and the real bash. Scripts run unchanged, except that their paths are moved into the
 * directory.
 */
export class BashHost {
    private readonly root = mkdtempSync(path.join(os.tmpdir(), "quorate-host-"));
    private readonly copies: string[] = [];

    remove(): void {
        for (const directory of [this.root, ...this.copies]) rmSync(directory, { recursive: true, force: true });
    }

    /** Saves the host's current state. Returns a function that restores it, and that can be called repeatedly. */
    save(): () => void {
        const copy = mkdtempSync(path.join(os.tmpdir(), "quorate-saved-"));
        this.copies.push(copy);
        cpSync(this.root, copy, COPIED);
        return () => {
            rmSync(this.root, { recursive: true, force: true });
            cpSync(copy, this.root, COPIED);
        };
    }

    /** The local path of a host's path. */
    at(hostPath: string): string {
        return path.join(this.root, hostPath);
    }

    /** Rewrites each host path in a text to its location in the host's directory. */
    moved(text: string): string {
        // The root itself may be under one of these paths.
        return text.replaceAll(HOST_PATHS, (found, _, at) =>
            text.startsWith(this.root, at) ? found : this.root + found,
        );
    }

    /** Every file with its mode and content, and every directory, by path. */
    tree(): ReadonlyMap<string, string> {
        const found = new Map<string, string>();
        for (const entry of readdirSync(this.root, { recursive: true, withFileTypes: true })) {
            const hostPath = path.join(entry.parentPath, entry.name).slice(this.root.length);
            if (entry.isFile()) found.set(hostPath, `${this.mode(hostPath)} ${this.read(hostPath)}`);
            else if (entry.isDirectory()) found.set(hostPath, `${this.mode(hostPath)} folder`);
            else if (entry.isSymbolicLink()) found.set(hostPath, `link ${readlinkSync(this.at(hostPath))}`);
        }
        return found;
    }

    /** A file's content before quorate replaced it. */
    original(hostPath: string): string {
        return this.read(`/var/lib/quorate/originals${this.at(hostPath)}`);
    }

    /** Runs a command as sshd passes it to a shell, without the developer's .bashrc. */
    run(text: string, stdin: string | Buffer = ""): Finished {
        return this.bash(text, process.env["PATH"] ?? "", stdin);
    }

    /** Like `run`, but in the background, for scripts that wait for each other. */
    start(text: string, stdin = ""): Promise<Finished> {
        mkdirSync(this.at("/run"), { recursive: true });
        const env = { PATH: `${this.at("/fakes")}:${process.env["PATH"] ?? ""}`, ...ENVIRONMENT };
        return new Promise((resolve) => {
            const child = execFile("/bin/bash", ["--norc", "-c", this.moved(text)], { env }, (_, stdout, stderr) =>
                resolve({ code: child.exitCode, stdout: this.hostView(stdout), stderr: this.hostView(stderr) }),
            );
            // A script need not read its input.
            child.stdin?.on("error", () => undefined).end(stdin);
        });
    }

    /**
     * Like `run`, with only the fakes and the named programs in PATH, so that the script cannot change this machine.
     */
    runWith(programs: readonly string[], text: string): Finished {
        mkdirSync(this.at("/programs"), { recursive: true });
        for (const name of programs) {
            const found = spawnSync("bash", ["--norc", "-c", `type -P ${name}`], { encoding: "utf8" }).stdout.trim();
            if (!this.exists(`/programs/${name}`)) symlinkSync(found, this.at(`/programs/${name}`));
        }
        return this.bash(text, this.at("/programs"));
    }

    private bash(text: string, programs: string, input: string | Buffer = ""): Finished {
        mkdirSync(this.at("/run"), { recursive: true });
        const env = { PATH: `${this.at("/fakes")}:${programs}`, ...ENVIRONMENT };
        const { status, stdout, stderr } = spawnSync("/bin/bash", ["--norc", "-c", this.moved(text)], {
            input,
            env,
            encoding: "utf8",
            maxBuffer: 64 * 2 ** 20,
        });
        return { code: status, stdout: this.hostView(stdout), stderr: this.hostView(stderr) };
    }

    /** Runs a step with its shell library included. */
    step(script: Partial<HostScript>, stdin?: string): Finished {
        return this.run(renderHostScript({ step: "test", body: "", bringsLibrary: true, ...script }), stdin);
    }

    /** Runs a step, and returns the changes that it reports. @throws Error if it fails */
    changes(script: Partial<HostScript>, stdin?: string): readonly string[] {
        const { code, stdout, stderr } = this.step(script, stdin);
        if (code !== 0) throw new Error(`exit code ${code}: ${stderr}`);
        return (JSON.parse(stdout) as { changed: string[] }).changed;
    }

    /** Installs a fake program that shadows the real one. `body` is bash. Its arguments are recorded for `calls`. */
    fake(name: string, body = ""): void {
        this.write(`/fakes/${name}`, `#!/bin/bash\necho "${name} $*" >>"${this.at("/calls")}"\n${body}\n`);
        chmodSync(this.at(`/fakes/${name}`), 0o755);
    }

    /** The calls of the fake programs, in order, with paths as the host sees them. */
    calls(): readonly string[] {
        return existsSync(this.at("/calls")) ? this.read("/calls").trimEnd().split("\n") : [];
    }

    write(hostPath: string, content: string, mode = 0o644): void {
        mkdirSync(path.dirname(this.at(hostPath)), { recursive: true });
        writeFileSync(this.at(hostPath), content);
        chmodSync(this.at(hostPath), mode);
    }

    read(hostPath: string): string {
        return this.hostView(readFileSync(this.at(hostPath), "utf8"));
    }

    exists(hostPath: string): boolean {
        return existsSync(this.at(hostPath));
    }

    mode(hostPath: string): string {
        return (statSync(this.at(hostPath)).mode & 0o7777).toString(8).padStart(4, "0");
    }

    private hostView(text: string): string {
        return text.replaceAll(this.root, "");
    }
}

/** Creates a host for each test of a suite. Skips the suite without the Linux tools. */
export function bashHost(): () => BashHost {
    let host: BashHost | undefined;
    before(function () {
        if (process.platform !== "linux") this.skip();
    });
    beforeEach(() => {
        host = new BashHost();
    });
    afterEach(() => host?.remove());
    return () => {
        if (host === undefined) throw new Error("no host outside of a test");
        return host;
    };
}
