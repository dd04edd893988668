/** Receives a line of progress while a change is in flight. */
export type Report = (line: string) => void;

/** Receives progress and warnings, for example about a manual edit that a change has overwritten. */
export interface Reporter {
    report(line: string): void;
    warn(line: string): void;
}
