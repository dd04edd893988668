/** Errors of the SSH port begin with the host's name; so do the lines and findings in which they are told. */
export function withoutName(why: string, host: string): string {
    return why.startsWith(`${host}: `) ? why.slice(host.length + 2) : why;
}
