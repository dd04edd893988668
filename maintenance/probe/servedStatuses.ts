/** The status codes that count as success. */
export interface ServedStatuses {
    has(status: number): boolean;
    /** As the user wrote it. */
    readonly text: string;
}

const PART = /^(?:[1-5]\d\d|[1-5]xx)$/;

/** Reads `200,308` or `2xx,401`. @throws Error saying what is expected */
export function servedStatuses(text: string): ServedStatuses {
    const parts = text.split(",").map((part) => part.trim());
    const wrong = parts.find((part) => !PART.test(part));
    if (wrong !== undefined) {
        throw new Error(
            `"${wrong}" is not an HTTP status; use comma-separated statuses or classes, for example 200,308 or 2xx`,
        );
    }
    return {
        has: (status) => parts.some((part) => part === String(status) || part === `${String(status)[0]}xx`),
        text,
    };
}

/** A redirect is not a success, because its target may be down. */
export const SUCCESS = servedStatuses("2xx");

/** The status of a rate limit. It ends the measurement of a chosen route, and is no failure there. */
export const TOO_MANY_REQUESTS = 429;
