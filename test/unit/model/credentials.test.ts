import assert from "node:assert/strict";
import { clusterSchema, parseClusterConfig } from "../../../model/clusterConfig";
import { clusterWarnings } from "../../../model/clusterWarnings";
import { validClusters } from "../hostile/rightConfigs";
import { stringKeys, textAt, withText } from "../hostile/stringKeys";
import { problemsOf } from "./refusals";
import { configWith, sampleInput } from "./sampleConfig";

describe("credentials in the configuration", () => {
    for (const text of ['robot:hunter2/"@ x@r.example', "ftp://hunter2@r.example", "https://r.example/?key=hunter2"]) {
        it(`are in no error, at any key: ${text}`, () => {
            const leaks = stringKeys(clusterSchema).filter(({ path }) => {
                const valid = validClusters.find((input) => textAt(input, path) !== undefined) ?? sampleInput();
                try {
                    parseClusterConfig(withText(valid, path, text));
                    return false;
                } catch (error) {
                    return (error as Error).message.includes("hunter2");
                }
            });
            assert.deepEqual(
                leaks.map(({ path }) => path.join(".")),
                [],
            );
        });
    }

    it("of imageRegistry are sent to `registries`", () => {
        const artifacts = { source: "mirror", url: "https://m.example", imageRegistry: "robot:hunter2@r.example" };
        assert.match(problemsOf({ ...sampleInput(), artifacts })[0]!.message, /^contains a user.*`registries`/);
    });

    it("of a flag get a warning that does not show them", () => {
        const extraArgs = { url: "https://robot:hunter2@a.example" };
        const [warning] = clusterWarnings(configWith((input) => (input.scheduler = { extraArgs })));
        assert.equal(warning?.path, "scheduler.extraArgs.url");
        assert.match(warning.message, /^(?!.*hunter2).*quorate:secretFiles/);
    });
});
