import assert from "node:assert/strict";
import { sources } from "../docs/manualText";

/** From the manual page dnf5-changes-from-dnf4(7). */
const DROPPED = /--(disableexcludes|disableexcludepkgs|downloaddir|errorlevel|randomwait|rpmverbosity|sec-severity)\b/g;

describe("host scripts and advice", () => {
    it("use no option that dnf5 has dropped", () => {
        assert.equal(sources("steps", "maintenance").match(DROPPED), null);
    });
});
