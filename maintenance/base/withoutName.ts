/** Removes the `HOST: ` prefix of an SSH error, for a line or finding that already starts with the host's name. */
export function withoutName(why: string, host: string): string {
    return why.startsWith(`${host}: `) ? why.slice(host.length + 2) : why;
}
