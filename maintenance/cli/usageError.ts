import { ConfigError } from "../../model/configError";

/** A mistake on the command line. @param path the option or argument that has it */
export function usageError(path: string, message: string): ConfigError {
    return new ConfigError("command line", [{ path, message }]);
}
