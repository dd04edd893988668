import assert from "node:assert/strict";
import { renderHostFiles } from "../../../../lab/hosts/hostFiles";
import { anonymousMemory } from "../../../../lab/hosts/status";
import { findHost } from "../../../../lab/topology";

describe("lab hosts: a host's generated files", () => {
    const files = renderHostFiles(findHost("cp2"), "ssh-ed25519 AAAA");

    it("name the host and its address", () => {
        assert.equal(files["etc/hostname"], "vm-22\n");
        assert.match(files["etc/systemd/network/10-host0.network"]!, /^Address=10\.89\.0\.22\/24$/m);
    });

    it("let it resolve its hostname, but no declared name", () => {
        assert.match(files["etc/hosts"], /^127\.0\.1\.1 vm-22$/m);
        assert.doesNotMatch(files["etc/hosts"], /cp\d/);
    });

    it("give it a unique machine ID that stays the same", () => {
        const id = files["etc/machine-id"]!;
        assert.match(id, /^[0-9a-f]{32}\n$/);
        assert.equal(renderHostFiles(findHost("cp2"), "")["etc/machine-id"], id);
        assert.notEqual(renderHostFiles(findHost("cp3"), "")["etc/machine-id"], id);
    });

    it("authorize the lab's key", () => {
        assert.equal(files["root/.ssh/authorized_keys"], "ssh-ed25519 AAAA\n");
    });
});

describe("lab hosts: memory", () => {
    it("counts process memory without the page cache, in either cgroup version", () => {
        assert.equal(anonymousMemory("cache 99\nrss 1\ntotal_cache 99\ntotal_rss 4096\n"), 4096);
        assert.equal(anonymousMemory("anon 8192\nfile 99\n"), 8192);
        assert.equal(anonymousMemory(""), undefined);
    });
});
