import { type HostText, sendsText, publicTexts, sentValues } from "../graph/commands";
import type { GraphResource } from "../graph/resource";
import { at, fields, text } from "../graph/value";
import { finding } from "./finding";
import { resourceRule } from "./rule";

/** Patterns of literal secrets. A shell variable or a placeholder in their place is fine. */
const SECRETS: readonly { readonly what: string; readonly pattern: RegExp }[] = [
    { what: "a private key", pattern: /-----BEGIN [A-Z ]*PRIVATE KEY-----/ },
    { what: "a kubeadm bootstrap token", pattern: /(?<![\w.-])[a-z0-9]{6}\.(?=[a-z]*\d)[a-z0-9]{16}(?![\w.-])/ },
    { what: "keepalived's auth_pass", pattern: /\bauth_pass\s+(?![$@<{%"'])\S+/ },
    { what: "an access key", pattern: /\b(?:AKIA[0-9A-Z]{16}|gh[pousr]_[A-Za-z0-9]{36})\b/ },
    { what: "a signed token", pattern: /\beyJ[\w-]{10,}\.eyJ[\w-]{10,}\.[\w-]+/ },
    { what: "a password in a URL", pattern: /\bhttps?:\/\/[^\s/:@$"']+:[^\s/@$"'{}<>]+@/ },
    {
        what: "a password or key",
        pattern:
            /(?:\b|_)(?:password|passwd|passphrase|secret[_-]?key|access[_-]?key|api[_-]?key|auth[_-]?token|client-key-data)(?:["']?[ \t]*[=:][ \t]*|(?<=--[\w-]+)[ \t]+)["']?(?=[^\s"']*[\d+/=])(?![$@<{%(/.])[^\s"'$]{8,}/i,
    },
];

/**
 * Matches variable names whose last word suggests a secret. Not TOKEN_TTL, MAX_TOKENS or BYPASS, nor the names of
 * Secrets for image pulls, TLS and charts. PGPASSWORD and SSHPASS are single words.
 */
const SECRET_NAME =
    /(?:^|_)(?:pass|password|passwd|passphrase|pwd|pgpassword|sshpass|(?<!(?:pull|tls|existing)_)secret|token|(?:private|api|access|secret)_?key)$/;
/** Settings about secrets, such as ALLOW_EMPTY_PASSWORD=yes, and paths to files with them. */
const HARMLESS_VALUE = /^$|^\/|^(?:true|false|yes|no|on|off)$/i;

const FIX = "send it as stdin: pulumi.secret(...) and read it in the script";

/** Command text appears in previews and in the state, whereas standard input can be secret (TRAPS 59). */
export const commandSecrets = resourceRule({
    name: "no-secret-in-command-text",
    wants: "No secret appears in a command's text, in its environment, or in a file given as text.",
    why: "Previews print the text, a failed command prints it in full, and the state stores it.",
    source: {
        title: "pulumi-command #260, #48",
        url: "https://github.com/pulumi/pulumi-command/issues/260",
    },
    advice: "Send it as stdin: pulumi.secret(...), and read it in the script; set logging to none if it is printed.",
    level: "mandatory",
    severity: "critical",
    concerns: sendsText,
    reads: (resource) => [sentValues(resource), at(resource.properties, "delete")],
    check: (resource) => [
        ...publicTexts(resource).flatMap((given) =>
            foundIn(given).map(({ what, line }) =>
                finding(resource, `${given.place}, line ${line}, contains what looks like ${what}; ${FIX}`),
            ),
        ),
        ...secretVariables(resource).map((variable) =>
            finding(resource, `environment.${variable} appears to contain a secret, judging by its name; ${FIX}`),
        ),
    ],
});

function foundIn({ text: given }: HostText): readonly { what: string; line: number }[] {
    return SECRETS.flatMap(({ what, pattern }) => {
        const index = given.search(pattern);
        return index < 0 ? [] : [{ what, line: given.slice(0, index).split("\n").length }];
    });
}

/** The variables whose names suggest a secret. */
function secretVariables({ properties }: GraphResource): readonly string[] {
    return fields(at(properties, "environment"))
        .filter(([name, value]) => SECRET_NAME.test(snakeCase(name)) && !HARMLESS_VALUE.test(text(value) ?? ""))
        .map(([name]) => name);
}

/** `db_password` for DB_PASSWORD, db-password and dbPassword. */
function snakeCase(name: string): string {
    return name
        .replace(/([a-z\d])([A-Z])/g, "$1_$2")
        .replace(/[^A-Za-z\d]+/g, "_")
        .toLowerCase();
}
