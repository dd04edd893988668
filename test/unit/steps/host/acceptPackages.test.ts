import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { RECIPIENTS } from "../../../fakes/ageKeys";
import { HOST_KEY } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { snapshotFunctions } from "../snapshot/program";
import { accept, makeAcceptable, acceptText, assertRefused, MARK } from "./acceptableHost";

const SFTP = { kind: "sftp", name: "nas", host: "192.0.2.9", user: "u", hostKey: HOST_KEY, directory: "/srv" } as const;
const S3 = { kind: "s3", name: "far", endpoint: "https://s3.example.org", bucket: "etcd", accessKeyId: "id" } as const;

const rclone = (version: string) => `printf 'rclone v${version}\\n- os/arch: linux/amd64\\n'`;
const policy = (version: string) =>
    `printf '%s:\\n  Installed: (none)\\n  Candidate: ${version}\\n  Version table:\\n' "\${!#}"`;

const withoutPackages = (...packages) => ({
    "dpkg-query": `[[ " ${packages.join(" ")} " != *" \${!#} "* ]] && echo install ok installed`,
});

describe("the preflight checks of a host's packages", () => {
    const host = bashHost();
    const OLD_HAPROXY = { haproxy: "echo 'HAProxy version 2.4.24-0ubuntu0.22.04.2 2025/04/08'" };
    const TOO_OLD = /its repositories have HAProxy 2\.4\.24-0ubuntu0\.22\.04\.2, but 2\.6 or newer/;

    for (const [state, answers] of Object.entries({ missing: withoutPackages("haproxy"), "too old": OLD_HAPROXY }))
        it(`accept an HAProxy that is ${state} only if a repository has 2.6`, () => {
            makeAcceptable(host(), { ...answers, "apt-cache": policy("2.4.24-0ubuntu0.22.04.2") });
            assertRefused(host(), [TOO_OLD], { name: "lb1" });
            host().fake("apt-cache", policy("2.8.15-1ppa1~jammy"));
            assert.equal(accept(host(), { name: "lb1" }).code, 0);
        });

    it("refuse an old HAProxy that is not from a package", () => {
        makeAcceptable(host(), { ...OLD_HAPROXY, ...withoutPackages("haproxy"), "apt-cache": policy("3.0.11-1") });
        assertRefused(host(), [/haproxy is HAProxy 2\.4\.24, .* remove it/], { name: "lb1" });
    });

    it("name every package that no repository has", () => {
        makeAcceptable(host(), { ...withoutPackages("conntrack", "ca-certificates"), "apt-cache": policy("(none)") });
        assertRefused(host(), [/package conntrack is not installed/, /package ca-certificates is not installed/]);
    });

    describe("with a bundle", () => {
        const check = (sums: string | undefined, configured = sums ?? "") => {
            makeAcceptable(host(), { "apt-cache": policy("(none)") });
            if (sums !== undefined) host().write("/opt/bundle/SHA256SUMS", sums);
            const sha256sums = createHash("sha256").update(configured).digest("hex");
            const change = (input) => (input.artifacts = { source: "bundle", directory: "/opt/bundle", sha256sums });
            const hide = 'command() { [ "$2" != runc ] && builtin command "$@"; }';
            return host().run(`${hide}\n${acceptText({ change })}`).stderr;
        };

        it("require runc from the distribution unless the bundle has it", () => {
            assert.match(check("0a  bin/ctr\n"), /package runc is not installed/);
            assert.equal(check("0a  bin/runc\n"), "");
        });

        it("refuse a missing or another bundle", () => {
            assert.match(check(undefined), /SHA256SUMS is missing; copy the bundle/);
            assert.match(check("0a  bin/runc\n", "another"), /is configured; copy the right bundle/);
        });
    });
});

describe("the preflight checks of a control plane that takes snapshots", () => {
    const host = bashHost();

    /** @param absent binaries that the host lacks, whatever this machine has */
    function preflight(store: typeof SFTP | typeof S3, absent: readonly string[], answers = {}, name = "cp1") {
        makeAcceptable(host(), {
            age: ":",
            zstd: ":",
            rclone: rclone("1.60.1-DEV"),
            ...withoutPackages(...absent),
            ...answers,
        });
        const hide = `command() { [[ " ${absent.join(" ")} " != *" $2 "* ]] && builtin command "$@"; }`;
        const change = (input) => (input.snapshots = { recipients: [RECIPIENTS[0]], stores: [store] });
        const { code, stderr } = host().run(`${hide}\n${acceptText({ name, change })}`);
        assert.equal(host().exists(MARK), code === 0, stderr);
        return stderr;
    }

    it("refuse an installed rclone that ignores known_hosts_file, for SFTP only", () => {
        const old = { rclone: rclone("1.53.3-DEV") };
        assert.match(
            preflight(SFTP, [], old),
            /- rclone 1\.53\.3-DEV does not verify .* install rclone 1\.54 or newer/,
        );
        assert.equal(preflight(S3, [], old), "");
    });

    it("refuse such an rclone before it is installed, and accept a newer one", () => {
        const jammy = { "apt-cache": policy("1.53.3-4ubuntu1") };
        assert.match(preflight(SFTP, ["rclone"], jammy), /- rclone 1\.53\.3-4ubuntu1 does not verify/);
        assert.equal(preflight(SFTP, ["rclone"], { "apt-cache": policy("1.60.1+dfsg-2+b5") }), "");
    });

    it("name EPEL for each package that dnf does not find", () => {
        const dnf = '[ "${!#}" != zstd ] || echo 1.5.5';
        const result = preflight(S3, ["apt-get", "age", "rclone", "zstd"], { dnf });
        assert.deepEqual(result.match(/(?<=- the package )\w+(?=.*enable EPEL)/g), ["age", "rclone"]);
    });

    it("refuse a package that apt has no candidate for", () => {
        assert.match(preflight(S3, ["age"], { "apt-cache": policy("(none)") }), /- the package age is not installed/);
    });

    it("download package lists elsewhere on a host that has none", () => {
        const answers = { "apt-cache": `[[ $* != *Dir::State::Lists* ]] || ${policy("1.60.1")}` };
        assert.equal(preflight(SFTP, ["age", "rclone"], answers), "");
        const updates = host()
            .calls()
            .filter((call) => call.startsWith("apt-get"));
        assert.equal(updates.length, 1);
        assert.match(updates[0], /Dir::State::Lists=\S+ .* update$/);
    });

    it("only warn when the package manager fails", () => {
        assert.match(
            preflight(S3, ["apt-get", "age"], { dnf: "exit 1" }),
            /^\S+ \S+ warning: cannot check whether age/,
        );
    });

    it("do not apply to a worker", () => assert.equal(preflight(SFTP, ["age"], { "apt-cache": ":" }, "w1"), ""));
});

describe("the snapshot script with an rclone that ignores known_hosts_file", () => {
    const host = bashHost();

    it("does not connect to an SFTP store, and names the fix", () => {
        const flag = "--sftp-known-hosts-file";
        host().fake(
            "rclone",
            `[[ $* != *${flag}* ]] || { printf 'Error: unknown flag: %s\\nUsage:\\n' ${flag} >&2; exit 1; }; echo connected`,
        );
        host().write("/var/lib/quorate/snapshots/known_hosts", "");
        const { stdout } = host().run(snapshotFunctions("bring nas /dev/null || why", { stores: [SFTP] }));
        assert.match(stdout, /^this rclone does not verify the host key .* install rclone 1\.54 or newer/);
        assert.equal(host().calls().length, 1);
    });
});
