// Guesses what a volume is for, from the conventions of Unix paths and of volume names. In doubt, it is not scratch.

/** Directories of the system whose content does not outlive a boot, or can be rebuilt. */
const VOLATILE = /^\/(run|var\/run|var\/cache|dev\/shm)(\/|$)|^(\/var)?\/tmp\/?$/;
/** Directories in which services keep their state. */
const STATE = /^\/(var\/(lib|spool|mail|www)|srv)(\/|$)/;
/** The top directory of an application's settings, where many keep their database, too. */
const OWN_SETTINGS = /^\/etc\/[^/]+\/?$|\/config\/?$/;

const oneOf = (words: string): RegExp => new RegExp(`^\\.?(${words})$`, "i");
const TEMPORARY = oneOf("tmp|temp|tmpdir|scratch|caches?|run|shm|socks?|sockets?");
const SETTINGS = oneOf("etc|conf|conf\\.d|configs?|configuration|settings|certs?|certificates|tls|ssl|secrets?");
const OUTPUT_OR_CODE = oneOf("logs?|plugins?|bin");
const DATA = oneOf(
    "\\w*data|data(dir|base|store|log)s?|db|storage|stores?|state|wal|journal|queues?|spool|uploads?|media|backups?|persist\\w*",
);

/**
 * What a container keeps in a mount.
 * @param isGenerated whether the pod seems to fill the volume at every start
 */
export function purposeOf(volume: string, mountPath: string, isGenerated: boolean): "data" | "scratch" | "unknown" {
    const directories = mountPath.split("/").filter(Boolean);
    const isData = directories.flatMap(wordsOf).some((word) => DATA.test(word));
    const isNamedTemporary = wordsOf(volume).some((word) => TEMPORARY.test(word));
    const isNamedData = !isNamedTemporary && wordsOf(volume).some((word) => DATA.test(word));
    if (VOLATILE.test(mountPath) && !isData) return "scratch";
    // Only the last directory counts, because one below /tmp was mounted for a purpose, such as /tmp/kafka-logs.
    if (TEMPORARY.test(directories.at(-1) ?? "")) return isNamedData ? "data" : "scratch";
    // In /opt/db/conf, `db` names the application.
    if (isData && isGenerated && !isNamedData && !STATE.test(mountPath) && SETTINGS.test(directories.at(-1) ?? ""))
        return "unknown";
    if (isData || STATE.test(mountPath)) return "data";
    if (directories.some((each) => SETTINGS.test(each)))
        return OWN_SETTINGS.test(mountPath) && !isGenerated ? "unknown" : "scratch";
    if (isNamedData) return "data";
    return isNamedTemporary || directories.some((each) => OUTPUT_OR_CODE.test(each)) ? "scratch" : "unknown";
}

/** Whether a path of a host belongs to its own system, and not to an application. */
export function isSystemPath(path: string): boolean {
    return /^\/($|(dev|etc|lib|proc|run|sys|usr|var\/(run|log|lib\/kubelet))(\/|$))/.test(path);
}

function wordsOf(name: string): string[] {
    return name.split(/[-_.]/);
}
