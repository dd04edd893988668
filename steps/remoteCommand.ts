/**
 * How quorate runs anything on a host. sshd passes a constant command to the login shell, whichever that is, and the
 * command starts bash as root with a clean environment. The script comes on standard input, so it may be long, followed
 * by its own input, such as secrets. Its output is framed by two markers, because login shells print things too.
 */

/** The environment that every step relies on: a fixed PATH, the C locale, and no proxy. */
export const CLEAN_ENVIRONMENT =
    "env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C HOME=/root";

const BASH = `${CLEAN_ENVIRONMENT} bash --norc --noprofile -c "$1" quorate`;
const ANSWER = "quorate:answer";
const END = "quorate:end";

/**
 * For bash: reads a script's size in bytes, then exactly that many bytes, and runs it with the rest of the input. A
 * truncated script does not start. It runs in a subshell, so that its traps and exits cannot suppress the closing
 * marker. A step finds its own text in `script`.
 */
const RECEIVE = [
    'IFS= read -r size && IFS= read -r -N "$size" script || { echo "the step did not arrive whole; run again" >&2; exit 1; }',
    `echo; echo ${ANSWER}`,
    '(eval "$script")',
    "status=$?",
    `echo; echo ${END}`,
    "exit $status",
].join("; ");

const AS_ROOT = `exec ${BASH}`;
/** For sh. A second call detects that sudo wants a password, because its own message is localized. */
const WITH_SUDO = [
    'command -v sudo >/dev/null || { echo "sudo is missing on this host; install it, or give ssh.user root" >&2; exit 127; }',
    `sudo -n ${BASH}`,
    "status=$?",
    "[ $status = 0 ] || sudo -n true 2>/dev/null </dev/null || " +
        'echo "$(id -un) needs sudo without a password; write into /etc/sudoers.d/quorate: $(id -un) ALL=(ALL) NOPASSWD: ALL" >&2',
    "exit $status",
].join("; ");

const FIND_BASH = [
    "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; export PATH",
    'command -v bash >/dev/null || { echo "bash is missing on this host; install it" >&2; exit 127; }',
];

/**
 * The command for sshd, identical for every step. It is valid in sh, bash, dash, zsh, fish and csh, which all treat
 * single quotes alike as long as they contain no quotes, backslashes, newlines or "!".
 * @param user the login user; anyone but root uses `sudo -n`
 */
export function remoteCommand(user: string): string {
    const start = [...FIND_BASH, user === "root" ? AS_ROOT : WITH_SUDO].join("; ");
    return `exec /bin/sh -c '${start}' quorate '${RECEIVE}'`;
}

/** What {@link handshakeCommand} prints on standard output once it is root and waits for its input. */
export const READY = "quorate:ready";
/** Its sudo prompt, on standard error, with the process ID of sudo. */
export const PASSWORD_PROMPT = /quorate:password:(\d+):/g;

/**
 * Like {@link remoteCommand}, for any user. Its input must not be sent before {@link READY}, or sudo would take it for a password. The
 * text contains neither mark, because some login shells print their command.
 */
export function handshakeCommand({ mayPrompt }: { readonly mayPrompt: boolean }): string {
    const start = [
        ...FIND_BASH,
        `[ "$(id -u)" -ne 0 ] || ${AS_ROOT}`,
        'command -v sudo >/dev/null || { echo "sudo is missing on this host; install it, or log in as root" >&2; exit 127; }',
        `LC_ALL=C ${mayPrompt ? 'exec sudo -S -p "$0:password:$$:"' : "sudo -n"} ${BASH}`,
    ].join("; ");
    return `exec /bin/sh -c '${start}' quorate 'echo "$0:ready"; ${RECEIVE}'`;
}

/**
 * The standard input for `remoteCommand`.
 * @param script a bash script
 * @param stdin the script's own input
 */
export function remoteInput(script: string, stdin = ""): string {
    return `${Buffer.byteLength(script)}\n${script}${stdin}`;
}

/** Splits the result of `remoteInput` into its two parts; undefined for any other text. */
export function readInput(input: string): { readonly script: string; readonly stdin: string } | undefined {
    const [head = "", size] = /^(\d+)\n/.exec(input) ?? [];
    const rest = Buffer.from(input.slice(head.length));
    if (size === undefined || rest.length < Number(size)) return undefined;
    return { script: rest.subarray(0, Number(size)).toString(), stdin: rest.subarray(Number(size)).toString() };
}

/**
 * The parsed standard output. `whole`: the script finished. `partial`: it started and was killed. `none`: it did not
 * start, and any output came from something else.
 */
export interface RemoteAnswer {
    readonly kind: "whole" | "partial" | "none";
    /** The script's own output. */
    readonly text: string;
}

/** Parses the standard output of `remoteCommand`, whose final newline may be missing. */
export function readAnswer(stdout: string): RemoteAnswer {
    const begun = after(stdout, ANSWER);
    if (begun === undefined) return { kind: "none", text: "" };
    const end = `${begun}\n`.lastIndexOf(`\n${END}\n`);
    return end === -1 ? { kind: "partial", text: begun } : { kind: "whole", text: begun.slice(0, end) };
}

/** The output of a script that finished; otherwise undefined. */
export function answerOf(stdout: string): string | undefined {
    const { kind, text } = readAnswer(stdout);
    return kind === "whole" ? text : undefined;
}

/** A script's first line, which lets `errorsOf` separate its errors from those of the login shell. */
export const MARK_ERRORS = `{ echo; echo ${ANSWER}; } >&2`;

/** The standard error of a script with `MARK_ERRORS`; everything if the script did not start. */
export function errorsOf(stderr: string): string {
    return after(stderr, ANSWER) ?? stderr;
}

/** The text after the first line that equals the marker. */
function after(text: string, mark: string): string | undefined {
    const at = `\n${text}`.indexOf(`\n${mark}\n`);
    return at === -1 ? undefined : text.slice(at + mark.length + 1);
}
