import { Duration } from "../../model/duration";

const HOUR_MS = Duration.parse("1h").milliseconds;

/** Formats an age in whole minutes below two hours, and in whole hours from then on. */
export function formatAge(milliseconds: number): string {
    if (milliseconds < 2 * HOUR_MS) return `${Math.round((milliseconds / HOUR_MS) * 60)} min`;
    return `${Math.round(milliseconds / HOUR_MS)} h`;
}
