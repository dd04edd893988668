/** A wait that is longer than this looks like a hang. */
const SILENT_MILLISECONDS = 3000;

/** Returns the result of the work, and calls `notice` if that takes long. */
export async function noticeIfSlow<T>(work: Promise<T>, notice: () => void): Promise<T> {
    const timer = setTimeout(notice, SILENT_MILLISECONDS).unref();
    try {
        return await work;
    } finally {
        clearTimeout(timer);
    }
}
