import assert from "node:assert/strict";
import { renewSecretsScript, WAIT_FOR_TOKENS } from "../../../../steps/restore/otherClusterScripts";
import { sampleInventory } from "../../../fakes/sampleCluster";
import { bashHost } from "../bashHost";

const LEFT = Array.from({ length: 201 }, (_, index) => `/registry/secrets/a/s${index + 1}`);

describe("Secrets that another cluster's key has encrypted @slow", () => {
    const host = bashHost();
    const calls = (of: RegExp) =>
        host()
            .calls()
            .filter((call) => of.test(call));

    beforeEach(() => {
        host().write("/left", [...LEFT, "/registry/secrets/b/token", ""].join("\n\n"));
        host().fake("etcdctl", `cat "${host().at("/left")}"`);
    });

    it("are rewritten until none is left, and tokens are reissued", () => {
        host().fake(
            "kubectl",
            `case "$*" in
                *"get secrets -A"*) echo "b token" ;;
                *" b replace "*) cat >/dev/null; : >"${host().at("/left")}" ;;
            esac`,
        );
        const { code, stderr } = host().run(renewSecretsScript(sampleInventory(), 7));
        assert.equal(code, 0, stderr);
        assert.match(calls(/ patch /)[0] ?? "", /-n b patch secret token --type merge -p {"data":{"token":null}}/);
        const read = calls(/get secrets s/).map((call) => call.match(/ s\d+/g)?.length);
        assert.deepEqual(read, [200, 1]);
    });

    it("are named if the API rejects them", () => {
        host().fake("kubectl", 'case "$*" in *replace*) cat >/dev/null; echo "a webhook is away" >&2; exit 1 ;; esac');
        const { code, stderr } = host().run(
            renewSecretsScript(sampleInventory(), 7).replace("seconds=600", "seconds=4"),
        );
        assert.equal(code, 1);
        assert.match(
            stderr,
            /202 Secrets could not be re-encrypted, such as \/registry\/secrets\/a\/s1: a webhook is away/,
        );
    });
});

describe("waiting for new service account tokens @slow", () => {
    const host = bashHost();
    const waitForTokens = () => host().run(WAIT_FOR_TOKENS.replace("seconds=120", "seconds=4"));

    it("finishes when the controller has issued them, also after a failed request", () => {
        const count = host().at("/count");
        host().fake("kubectl", `echo >>"${count}"; case $(wc -l <"${count}") in 1) echo "a/b " ;; 2) exit 1 ;; esac`);
        const { code, stdout, stderr } = waitForTokens();
        assert.deepEqual([code, stdout, host().read("/count")], [0, "", "\n\n\n"], stderr);
    });

    it("names the Secrets that stay empty", () => {
        host().fake("kubectl", 'printf "a/b c/d "');
        const { code, stdout } = waitForTokens();
        assert.deepEqual([code, stdout], [0, "a/b c/d "]);
    });

    it("fails when the Secrets cannot be listed", () => {
        host().fake("kubectl", "exit 1");
        const { code, stderr } = waitForTokens();
        assert.notEqual(code, 0);
        assert.match(stderr, /could not be listed/);
    });
});
