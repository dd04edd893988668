import assert from "node:assert/strict";
import { assertNothingLeft } from "../../engine/simulation/invariants";
import { Operator } from "./operator";

describe("a token that nothing renews", function () {
    this.timeout(60_000);
    let operator;
    beforeEach(() => void (operator = new Operator()));
    afterEach(() => operator.close());

    const expiresIn = (minutes) => (operator.tokenExpiry = new Date(operator.world.now + minutes * 60_000));
    const boots = () => ["w1", "w2", "w3"].map((name) => operator.world.hosts.get(name).boots);
    async function exits(status, line) {
        const { code, text } = await operator.quorate(line);
        assert.equal(code, status, text);
        return text;
    }

    it("reboots three workers with one hour left", async () => {
        expiresIn(60);
        await exits(0, "reboot --role worker --max-parallel-workers 1");
        assert.deepEqual(boots(), [1, 1, 1]);
    });

    it("stops the run between hosts, and also a resumed run, until it is replaced", async () => {
        expiresIn(60);
        const text = await exits(4, "reboot --role worker --max-parallel-workers 1 --host-delay 20m");
        assert.match(text, /token in your kubeconfig expires at .*nothing is left half done.*w3.*quorate resume/);
        assert.ok(operator.world.now < operator.tokenExpiry);
        assertNothingLeft(operator.world);
        await exits(4, "resume");
        assert.deepEqual(boots(), [1, 1, 0]);
        expiresIn(60);
        await exits(0, "resume");
        assert.deepEqual(boots(), [1, 1, 1]);
    });

    it("ends the wait for a gate while it can still clean up", async () => {
        const deadline = expiresIn(40).getTime() - 29 * 60_000;
        operator.world.blockers = () => (boots()[0] > 0 ? [{ name: "DiskFull", labels: {} }] : []);
        await exits(4, "reboot --role worker --max-parallel-workers 1");
        assert.deepEqual(boots(), [1, 0, 0]);
        assert.ok(operator.world.now < deadline);
        assertNothingLeft(operator.world);
    });

    it("is refused if it may not outlast one host, without advice to use the admin's", async () => {
        expiresIn(29);
        const text = await exits(4, "reboot --host w1 --dry-run");
        assert.match(text, /expires at .*new token/);
        assert.doesNotMatch(text, /admin/);
    });

    it("returns a drained host to service in its last minutes", async () => {
        await exits(0, "drain w1");
        expiresIn(10);
        await exits(0, "undrain w1");
    });
});
