import { ConfigError } from "../../model/configError";
import { parseRuleConfiguration, type RuleConfiguration } from "../../policies/rules/configuration";
import { readTextFile } from "../base/textFile";
import { oneLine } from "../base/printable";

const SOURCE = "--policy-config";

/** Reads the file that `pulumi preview --policy-pack-config` takes, if one is given. @throws ConfigError */
export function readPolicyConfig(path: string | undefined): RuleConfiguration | undefined {
    if (path === undefined) return undefined;
    const text = readTextFile(path, { source: SOURCE, maxMiB: 4 });
    try {
        return parseRuleConfiguration(JSON.parse(text));
    } catch (error) {
        // The parser's message quotes the text, and a wrong path can name a file of secrets.
        const cause = error instanceof SyntaxError ? "is not valid JSON" : oneLine((error as Error).message);
        throw new ConfigError("input", [{ path: `${SOURCE} ${path}`, message: cause }]);
    }
}
