/** Told what is seen while a change is waited for. */
export type Report = (line: string) => void;

/** The same, for a change that may also warn, for example of an edit by hand that it has replaced. */
export interface Reporter {
    report(line: string): void;
    warn(line: string): void;
}
