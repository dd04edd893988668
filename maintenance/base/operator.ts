import { homedir, hostname, userInfo } from "node:os";
import { ConfigError } from "../../model/configError";
import { attempt } from "../../model/attempt";

/** Lookups in the system's user database. Both throw for a UID without an entry, which is common in containers. */
export interface UserDatabase {
    name(): string;
    home(): string;
}

const database: UserDatabase = { name: () => userInfo().username, home: homedir };

/** The operator's name as one word: from the user database, else `$USER`, else the UID. */
export function operatorName(environment: NodeJS.ProcessEnv, users: UserDatabase = database): string {
    const name = attempt(() => users.name()) || environment.USER || String(process.getuid?.() ?? "unknown");
    // Names from a directory service may contain spaces.
    return name.replace(/\s+/g, "_");
}

/** The operator and this machine, as `user@host`. */
export function operatorAddress(environment: NodeJS.ProcessEnv): string {
    return `${operatorName(environment)}@${hostname()}`;
}

/** The user's home. @throws ConfigError when there is none */
export function operatorHome(users: UserDatabase = database): string {
    const home = attempt(() => users.home());
    if (home) return home;
    const message = `is empty and user ${process.getuid?.()} has no home directory; set XDG_STATE_HOME to a persistent directory`;
    throw new ConfigError("environment", [{ path: "$HOME", message }]);
}
