import assert from "node:assert/strict";
import { holderText, parseHolder } from "../../../../maintenance/ports/runStore";
import { operatorHome, operatorName, type UserDatabase } from "../../../../maintenance/base/operator";

const fail = (): never => {
    throw new Error("ENOENT: no such file or directory, uv_os_get_passwd");
};
const nobody: UserDatabase = { name: fail, home: fail };

describe("the operator's name", () => {
    it("is the user name, else $USER, else the user ID", () => {
        assert.equal(operatorName({ USER: "bob" }, { ...nobody, name: () => "ann" }), "ann");
        assert.equal(operatorName({ USER: "bob" }, nobody), "bob");
        assert.equal(operatorName({}, nobody), String(process.getuid?.()));
    });

    it("can be read back from the lock, whatever the name is", () => {
        const user = operatorName({}, { ...nobody, name: () => "CORP\\ann van dyk" });
        const holder = { user, machine: "bastion", pid: 1, runId: "run-1" };
        assert.deepEqual(parseHolder(holderText(holder)), holder);
    });

    it("comes with advice if there is no home directory for runs", () => {
        assert.throws(
            () => operatorHome(nobody),
            /\$HOME: is empty and user \d+ has no home directory; set XDG_STATE_HOME/,
        );
    });
});
