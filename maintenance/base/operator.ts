import { homedir, userInfo } from "node:os";
import { ConfigError } from "../../model/configError";

/** How this machine's user database is asked; both throw for a user id without an entry, as containers often have. */
export interface UserDatabase {
    name(): string;
    home(): string;
}

const database: UserDatabase = { name: () => userInfo().username, home: homedir };

/** Who runs this, in one word: the user's name, else `$USER`, else the number. */
export function operatorName(environment: NodeJS.ProcessEnv, users: UserDatabase = database): string {
    const name = attempt(() => users.name()) || environment.USER || String(process.getuid?.() ?? "unknown");
    // Names of a directory service may have spaces.
    return name.replace(/\s+/g, "_");
}

/** The user's home. @throws ConfigError when there is none */
export function operatorHome(users: UserDatabase = database): string {
    const home = attempt(() => users.home());
    if (home) return home;
    throw new ConfigError("environment", [
        {
            path: "$HOME",
            message:
                `is empty and user ${process.getuid?.()} has no home directory; set XDG_STATE_HOME to a ` +
                "persistent directory",
        },
    ]);
}

function attempt(ask: () => string): string | undefined {
    try {
        return ask();
    } catch {
        return undefined;
    }
}
