/** A host's output for `remoteCommand`: a line from its login shell, then the framed output. */
export function framed(answer: string, noise = "Welcome\n"): string {
    return `${noise}\nquorate:answer\n${answer}\nquorate:end\n`;
}
