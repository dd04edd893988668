import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { SudoPassword } from "../../../../../maintenance/adapters/ssh/sudoPassword";

const HOSTS = Array.from({ length: 30 }, (_, index) => `w${index}`);

describe("a sudo password for 30 hosts", () => {
    let sudo: SudoPassword;
    beforeEach(() => (sudo = new SudoPassword("secret")));

    /** Runs two commands on every host, all concurrently. */
    async function onAllHosts(verdictOn) {
        const seen = { rejections: 0, inFlight: 0, peak: 0 };
        const attempt = async (host) => {
            seen.peak = Math.max(seen.peak, ++seen.inFlight);
            for (let turn = 0; turn < 3; turn++) await setImmediate();
            seen.inFlight--;
            if (verdictOn(host) === "rejected") seen.rejections++;
            return verdictOn(host);
        };
        const results = await Promise.allSettled(
            [...HOSTS, ...HOSTS].map((host) => sudo.authenticate(host, () => attempt(host))),
        );
        return { ...seen, passed: results.filter(({ status }) => status === "fulfilled").length };
    }

    it("is rejected only twice in total after it has changed, and a host that needs none stays usable", async () => {
        await onAllHosts((host) => (host === "w9" ? "not asked" : "accepted"));
        const afterPasswordChange = (host) => (host === "w9" ? "not asked" : "rejected");
        assert.equal((await onAllHosts(afterPasswordChange)).rejections, 2);
        const { rejections, passed } = await onAllHosts(afterPasswordChange);
        assert.deepEqual({ rejections, passed }, { rejections: 0, passed: 2 });
    });

    it("is rejected only twice in total if only the first host has it", async () => {
        assert.equal((await onAllHosts((host) => (host === "w0" ? "accepted" : "rejected"))).rejections, 2);
    });

    it("lets commands run concurrently while it is valid", async () => {
        await onAllHosts(() => "accepted");
        const { peak, passed } = await onAllHosts(() => "accepted");
        assert.equal(passed, 60);
        assert.ok(peak >= 30, String(peak));
    });
});
