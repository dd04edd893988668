import assert from "node:assert/strict";
import { holderText, parseHolder } from "../../../../maintenance/cluster/lockHolder";
import { operatorHome, operatorName, type UserDatabase } from "../../../../maintenance/base/operator";

const fail = (): never => {
    throw new Error("ENOENT: no such file or directory, uv_os_get_passwd");
};
const nobody: UserDatabase = { name: fail, home: fail };

describe("who runs quorate", () => {
    it("is the user's name, $USER without an entry for the user id, else the number", () => {
        assert.equal(operatorName({ USER: "bob" }, { ...nobody, name: () => "ann" }), "ann");
        assert.equal(operatorName({ USER: "bob" }, nobody), "bob");
        assert.equal(operatorName({}, nobody), String(process.getuid?.()));
    });

    it("can be read back from the lock, whatever the name is", () => {
        const user = operatorName({}, { ...nobody, name: () => "CORP\\ann van dyk" });
        const holder = { user, machine: "bastion", pid: 1, runId: "run-1" };
        assert.deepEqual(parseHolder(holderText(holder)), holder);
    });

    it("is told what to set when there is no home to keep runs in", () => {
        assert.throws(
            () => operatorHome(nobody),
            /\$HOME: is empty and user \d+ has no home directory; set XDG_STATE_HOME/,
        );
    });
});
