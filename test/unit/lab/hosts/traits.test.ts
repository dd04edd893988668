import assert from "node:assert/strict";
import { LabError } from "../../../../lab/errors";
import { TRAITS, parseTraits, traitFiles, traitScript } from "../../../../lab/hosts/traits";

describe("lab hosts: traits", () => {
    const refusal = (text: string) => (error: LabError) => error.exitStatus === 2 && error.message.includes(text);

    it("are read from a list, in the order of the table", () => {
        assert.deepEqual(parseTraits(""), []);
        assert.deepEqual(parseTraits("proxied,dash,deploy"), ["deploy", "dash", "proxied"]);
    });

    it("are refused if unknown, without their prerequisites, or with two login shells", () => {
        assert.throws(
            () => parseTraits("deploy,loud"),
            refusal("unknown trait loud; expected one or more of\n  deploy: "),
        );
        assert.throws(() => parseTraits("dash"), refusal("trait dash needs deploy: add it to the list"));
        assert.throws(() => parseTraits("deploy,dash,fish"), refusal("dash and fish: a user has one login shell"));
    });

    it("are refused for a virtual machine if only the containers' image supports them", () => {
        assert.deepEqual(parseTraits("vm,deploy,dash"), ["deploy", "dash", "vm"]);
        assert.throws(() => parseTraits("vm,deploy,fish"), refusal("trait vm cannot be combined with fish"));
    });

    it("share the file of environment variables", () => {
        const environment = traitFiles(["proxied", "comma"], "key")["etc/environment"] ?? "";
        assert.match(environment, /^HTTPS_PROXY=http:\/\/10\.89\.0\.1:3128$/m);
        assert.match(environment, /^LC_ALL=de_DE\.UTF-8$/m);
    });

    it("change nothing of a plain host", () => {
        assert.deepEqual(traitFiles([], "key"), {});
        assert.equal(traitScript([]), "");
    });

    it("let the host's user log in with the lab's key and the requested login shell", () => {
        const all = Object.keys(TRAITS).filter((name) => !["dash", "csh"].includes(name));
        assert.equal(traitFiles(all, "ssh-ed25519 AAAA")["home/deploy/.ssh/authorized_keys"], "ssh-ed25519 AAAA\n");
        assert.match(traitScript(all), /--shell \/usr\/bin\/fish deploy$/m);
        assert.match(traitScript(["deploy"]), /--shell \/bin\/bash deploy$/m);
    });
});
