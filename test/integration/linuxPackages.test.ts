import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { QUORATE_VERSION } from "../../model/quorateVersion";
import { buildExecutable } from "../../tools/singleFile/executable";
import { buildPackage, PACKAGE_FORMATS } from "../../tools/singleFile/linuxPackages";
import { buildScript } from "../../tools/singleFile/script";
import { packageHost } from "../contract/steps/packageHost";
import { missingForLab } from "../runner/steps";

const HOME = "/var/lib/quorate-admin";

/** The host has the machine's libraries and programs, but its package database does not know them. */
const PROVIDE = {
    deb: `mkdir -p /tmp/base/DEBIAN
printf '%s\\n' 'Package: base' 'Version: 1' 'Architecture: all' 'Maintainer: test' 'Description: test' \\
    'Provides: libatomic1, libc6, libstdc++6, openssh-client, passwd' >/tmp/base/DEBIAN/control
dpkg-deb --build /tmp/base /tmp/base.deb
dpkg --install /tmp/base.deb`,
    rpm: `printf '%s\\n' 'Name: base' 'Version: 1' 'Release: 1' 'Summary: test' 'License: MIT' 'BuildArch: noarch' \\
    'Provides: glibc libatomic libstdc++ openssh-clients shadow-utils' %description %files >/tmp/base.spec
rpmbuild --quiet -bb --define '_rpmdir /tmp' /tmp/base.spec
rpm --install /tmp/noarch/base-*.rpm`,
};
const DNF = "dnf --assumeyes --disablerepo='*' --setopt=install_weak_deps=0";
const COMMANDS = {
    deb: { install: "dpkg --install", reinstall: "dpkg --install", remove: "dpkg --purge" },
    rpm: { install: `${DNF} install`, reinstall: `${DNF} reinstall`, remove: `${DNF} remove` },
};
const RECORD_SYSTEMCTL = `mkdir -p /run/systemd/system
printf '#!/bin/sh\\necho "$*" >>/tmp/systemctl\\n' | install /dev/stdin /usr/bin/systemctl`;

/** Prints those of the units that needrestart's configuration lets it restart. */
const restartedByNeedrestart = (...units) =>
    `perl -e 'do $_ for </etc/needrestart/conf.d/*.conf>; $rules = $nrconf{override_rc};
        for $unit (@ARGV) { print "$unit\\n" unless grep { $unit =~ $_ && !$rules->{$_} } keys %$rules }' ${units.join(" ")}`;

describe("the Linux packages", function () {
    this.timeout(30 * 60_000);
    let directory;
    before(async function () {
        if (missingForLab() !== undefined) this.skip();
        directory = mkdtempSync(join(tmpdir(), "quorate-linux-packages-"));
        writeFileSync(join(directory, "executable"), buildExecutable(await buildScript()), { mode: 0o755 });
    });
    after(() => directory && rmSync(directory, { recursive: true }));

    for (const format of PACKAGE_FORMATS)
        describe(`as .${format}`, () => {
            const { run, put } = packageHost(format, `${PROVIDE[format]}\n${RECORD_SYSTEMCTL}`);
            const { install, reinstall, remove } = COMMANDS[format];
            const file = `/tmp/quorate.${format}`;
            const systemctlCalls = () => run("cat /tmp/systemctl; rm /tmp/systemctl");
            before(() => buildPackage(format, join(directory, "executable"), directory));
            beforeEach(() =>
                put(
                    join(
                        directory,
                        readdirSync(directory).find((name) => name.endsWith(format)),
                    ),
                    file,
                ),
            );

            it("install what the timers need, and keep the user's files through an upgrade and a removal", () => {
                run(`${install} ${file}`);
                assert.equal(systemctlCalls(), "daemon-reload");
                assert.equal(run("runuser -u quorate -- env -i /usr/bin/kubectl-quorate version"), QUORATE_VERSION);
                assert.equal(
                    run("stat -c '%U %a' ~quorate ~quorate/.ssh /etc/quorate.env"),
                    "quorate 700\nquorate 700\nroot 600",
                );
                assert.equal(
                    run("systemd-analyze verify --recursive-errors=no /usr/lib/systemd/system/quorate-* 2>&1"),
                    "",
                );
                assert.doesNotMatch(run("cat /usr/lib/systemd/system/quorate-*"), /\/usr\/local/);
                assert.equal(run(restartedByNeedrestart("quorate-patch.service", "cron.service")), "cron.service");
                assert.match(run(". /usr/share/bash-completion/completions/quorate; complete -p quorate"), /-F/);

                run(`echo cluster >${HOME}/cluster.yaml; echo settings >/etc/quorate.env; ${reinstall} ${file}`);
                assert.equal(systemctlCalls(), "daemon-reload");

                run(`${remove} quorate`);
                assert.match(systemctlCalls(), /^disable quorate-patch\.timer.*\nstop .*quorate-patch\.service/);
                assert.equal(run("cat ~quorate/cluster.yaml /etc/quorate.env"), "cluster\nsettings");
                assert.equal(run("find /usr/bin /usr/lib/systemd/system /usr/share -maxdepth 3 -name '*quorate*'"), "");
            });

            it("keep a user that was created by hand", () => {
                run(`useradd --system --home-dir /opt/mine quorate; ${install} ${file}; test ! -e ${HOME}`);
                assert.equal(run("echo ~quorate"), "/opt/mine");
            });
        });
});
