import assert from "node:assert/strict";
import { kubernetesPackages } from "../../../maintenance/adapters/host/kubernetesPackages";
import { kubernetesPackagesScript, unpackedKubelet } from "../../../steps/packages/kubernetesScripts";
import { type Format, LOCKS, packageHost, SOURCE } from "./packageHost";

const VERSION = "v1.36.3";
const CACHE = "/var/cache/quorate-kubernetes";
const NEW = "v1.36.3-1.1 v1.36.3-2.1 v1.36.3-1.1";
const DATABASE = {
    deb: "dpkg-query --show --showformat='${Package} ${Version} ${Status}\\n'",
    rpm: "rpm --query --all | sort",
};
const quiet = () => undefined;

function node(format: Format) {
    const host = packageHost(format);
    const port = kubernetesPackages({
        run: (_, script) => Promise.resolve(host.run(script)),
        change: (_, { script }) => Promise.resolve(host.run(script)),
    });
    const binaries = "echo $(kubeadm; kubelet; kubectl)";
    return {
        ...host,
        resolve: (version = VERSION) => port.resolve("w1", version, quiet),
        download: (version = VERSION) => port.download("w1", version, quiet),
        install: (part: "kubeadm" | "kubelet", version = VERSION) => port.install("w1", version, part, quiet),
        rollBack: () => port.rollBack("w1", VERSION, quiet),
        clean: (scope: "resolved" | "all") => port.clean("w1", scope),
        versions: () => host.run(binaries),
        /** Without the version of the dependency, which a rollback keeps. */
        state: () =>
            host
                .run(`${binaries}; ${DATABASE[format]}; cat ${SOURCE[format]}; [ ! -e ${LOCKS} ] || cat ${LOCKS}`)
                .replaceAll(/cri-tools.1\.3\d/g, "cri-tools"),
    };
}

for (const format of ["deb", "rpm"] as const) {
    describe(`Kubernetes packages with the real ${format === "deb" ? "apt" : "dnf"}`, () => {
        const host = node(format);
        const repository = (minor: string) => `/srv/core:/stable:/v${minor}/${format}`;
        const byHand = format === "deb" ? "dpkg --install" : "rpm --upgrade";
        const unsign = `cd ${repository("1.36")}; ${format === "deb" ? "rm InRelease" : "rpmsign --delsign *.rpm; rm -r repodata; createrepo_c ."}`;

        it("are resolved to exact revisions, with a kubeadm and a kubelet that run, and without a change", async () => {
            const files = () => host.run("find /var/cache /var/lib/apt* /etc/apt /etc/dnf -type f -ls || true");
            const before = [host.state(), files()];
            const { kubeadm, ...offer } = await host.resolve();
            const packages = Object.entries({ kubeadm: "1.1", kubelet: "2.1", kubectl: "1.1" }).map(
                ([name, revision]) => ({ name, installed: "1.35.4-1.1", target: `1.36.3-${revision}` }),
            );
            assert.deepEqual(offer, { packages, source: SOURCE[format], warnings: [] });
            assert.deepEqual([host.run(kubeadm), host.run(unpackedKubelet(VERSION))], ["v1.36.3-1.1", "v1.36.3-2.1"]);
            await host.clean("resolved");
            assert.deepEqual([host.state(), files()], before);
        });

        it("are installed in two parts and rolled back without the repository, and stay held", async () => {
            if (format === "rpm") host.run(`printf '%s\\n' 'kubelet-0:1.35.4-1.1.*' 'utility-0:1-1.*' >${LOCKS}`);
            const before = host.state();
            await host.download();
            assert.equal(host.state(), before);
            host.run("rm -r /srv/core:");
            await host.clean("resolved");
            await host.install("kubeadm");
            assert.equal(host.versions(), "v1.36.3-1.1 v1.35.4-1.1 v1.35.4-1.1");
            await host.download();
            await host.install("kubelet");
            assert.equal(host.versions(), NEW);
            assert.equal(
                host.state().replaceAll("-2.1", "-1.1"),
                before.replaceAll("1.35.4", "1.36.3").replace("v1.35/", "v1.36/"),
            );
            await host.rollBack();
            assert.equal(host.state(), before);
            await host.clean("all");
            host.run(`test ! -e ${CACHE}`);
        });

        it("finish an upgrade that was started by hand", async () => {
            host.run(
                `sed -i s/v1.35/v1.36/ ${SOURCE[format]}; ${byHand} ${repository("1.36")}/{cri-tools,kubeadm_1.36.3}*`,
            );
            const before = host.state();
            await host.download();
            await host.install("kubelet");
            assert.equal(host.versions(), NEW);
            await host.rollBack();
            assert.equal(host.state(), before);
        });

        it("keep an edited unit file in effect, unless another overrides it", async () => {
            const [packaged, own] = ["/usr/lib", "/etc"].map((root) => `${root}/systemd/system/kubelet.service.d`);
            host.run(
                `mkdir -p ${own}; echo own >${own}/10-kubelet.conf; echo edited | tee ${packaged}/10-kube{adm,let}.conf`,
            );
            const { warnings } = await host.resolve();
            await host.download();
            assert.equal(host.run(`cat ${own}/*`), "own");
            await host.install("kubelet");
            await host.rollBack();
            assert.equal(host.run(`cat ${own}/*`), "edited\nown");
            assert.match(warnings.join("\n"), /^\S+10-kubeadm.conf was edited.*$/);
        });

        it("move to a patch version, and add no kubectl", async () => {
            host.run(`${format === "deb" ? "dpkg --remove" : "rpm --erase"} kubectl`);
            const before = host.state();
            await host.download("v1.35.5");
            await host.install("kubelet", "v1.35.5");
            assert.equal(host.state(), before.replaceAll("1.35.4", "1.35.5"));
        });

        const otherKey =
            format === "deb"
                ? `sed -i s,/srv/key.asc,$(ls /usr/share/keyrings/*.gpg | head -n 1), ${SOURCE.deb}`
                : "rpm --erase gpg-pubkey";
        const expiredKey = `gpg() { command gpg --quiet --batch --yes --passphrase '' --faked-system-time 20200101T000000! "$@"; }
            gpg --quick-generate-key expired rsa2048 sign 1y
            gpg --armor --export >/srv/expired.asc
            sed -i 's/key.asc/expired.asc/; s/^gpgcheck=1/&\\nrepo_gpgcheck=1/' ${SOURCE[format]}
            cd ${repository("1.36")}
            gpg ${format === "deb" ? "--clearsign --output InRelease Release" : "--armor --detach-sign repodata/repomd.xml"}`;
        const refusals: readonly (readonly [string, string, string, RegExp])[] = [
            [
                "a missing version",
                "",
                "v1.36.9",
                /w1: the repository for v1.36 has no kubeadm 1.36.9; it has: 1.36.3 1.36.4;/,
            ],
            ["a missing repository", "", "v1.37.0", /cannot read or verify the repository for v1.37/],
            ["a missing dependency", "", "v1.36.4", /cannot download or verify kubeadm.*absent/],
            ["an unsigned repository", unsign, VERSION, /is not signed/],
            [
                "an expired key",
                expiredKey,
                VERSION,
                /file:.*v1.36.*(EXPKEYSIG \w{16}|Bad GPG signature).*signing key \(.*expired.asc\)/,
            ],
            [
                "an unknown key",
                otherKey,
                VERSION,
                /file:.*v1.36.*(NO_PUBKEY|key ID) \w{8}.*is not signed.*signing key \(/,
            ],
            [
                "a damaged package",
                `truncate -s -9 ${repository("1.36")}/kubeadm_*`,
                VERSION,
                /cannot download or verify kubeadm/,
            ],
            [
                "no way back",
                `rm -r ${repository("1.35")}; cp -a ${repository("1.36")} ${repository("1.35")}`,
                VERSION,
                /no longer has the installed kubeadm 1.35.4-1.1/,
            ],
            ["no source", `sed -i 's/^/#/' ${SOURCE[format]}`, VERSION, /no package source/],
            [
                "an unpackaged kubelet",
                "echo 'ExecStart={ path=/opt/kubelet ; }' >/etc/systemctl-output",
                VERSION,
                /\/opt\/kubelet is used instead/,
            ],
        ];
        for (const [fault, plant, version, message] of refusals) {
            it(`are refused with ${fault}`, async () => {
                host.run(plant);
                const before = host.state();
                await assert.rejects(host.download(version), { name: "RefusedError", message });
                assert.equal(host.state(), before);
            });
        }

        it("come with a warning if the operator has turned signature checks off", async () => {
            host.run(`${unsign}; sed -i 's/gpgcheck=1/gpgcheck=0/; s/signed-by=[^]]*/trusted=yes/' ${SOURCE[format]}`);
            assert.match((await host.resolve()).warnings.join(), /turns off the signature checks/);
        });

        it("can be installed or rolled back after a kill in the middle of a package", async () => {
            const before = host.state();
            await host.download();
            const restore = host.save("downloaded");
            await host.install("kubelet");
            const after = host.state();
            const killIn = (name: string, verb: "install-kubelet" | "roll-back") => {
                const hook = `echo "rm /etc/hook-${name}; kill -9 $$ \\$PPID" >/etc/hook-${name}`;
                assert.equal(host.attempt(`${hook}\n${kubernetesPackagesScript(verb, VERSION)}`).status, 137);
            };
            for (const name of ["cri-tools", "kubelet"]) {
                restore();
                killIn(name, "install-kubelet");
                const restoreKilled = host.save("killed");
                await host.rollBack();
                assert.equal(host.state(), before, name);
                restoreKilled();
                await host.download();
                await host.install("kubelet");
                assert.equal(host.state(), after, name);
            }
            killIn("kubeadm", "roll-back");
            await host.rollBack();
            assert.equal(host.state(), before);
        });

        it("wait for another installation's lock", async () => {
            await host.download();
            host.run(`mkfifo /run/locked /run/release
                echo 'rm /etc/hook-kubectl; echo >/run/locked; cat /run/release' >/etc/hook-kubectl
                ${byHand} ${repository("1.35")}/kubectl_1.35.5* &
                read -r </run/locked
                sleep() { [ -e /run/waited ] || { touch /run/waited; echo >/run/release; }; }
                ${kubernetesPackagesScript("install-kubelet", VERSION)}
                test -e /run/waited`);
            assert.equal(host.versions(), NEW);
        });

        it("come from an HTTP mirror, whose password no refusal shows", () => {
            host.run(`sed -i -E 's,file:/+srv/core,http://user:secret@127.0.0.1/core,' ${SOURCE[format]}`);
            const served = (version: string) =>
                host.run(`ip link set lo up
                    exec 3< <(python3 -u -m http.server --bind 127.0.0.1 --directory /srv 80)
                    read -r <&3
                    ${kubernetesPackagesScript("download", version)}`);
            const refusal = served("v1.37.0");
            assert.match(refusal, /^refused cannot read/m);
            assert.doesNotMatch(refusal, /secret/);
            assert.doesNotMatch(served(VERSION), /^refused/m);
            host.run(kubernetesPackagesScript("install-kubelet", VERSION));
            assert.equal(host.versions(), NEW);
        });

        if (format === "deb") aptCases(host);
    });
}

/** What does not depend on the format is tested with apt, which is faster. */
function aptCases(host: ReturnType<typeof node>): void {
    it("come from the right stanza of a .sources file, and no other is edited", async () => {
        const file = "/etc/apt/sources.list.d/all.sources";
        const stanza = (path: string, more = "") =>
            `Types: deb\nURIs: file:/srv/${path}/deb/\nSuites: /\n${more}Signed-By: /srv/key.asc`;
        const others = [stanza("cri-o:/v1.36"), stanza("disabled/v1.36", "Enabled: no\n"), stanza("old/v1.9")];
        const text = (minor: string) => [others[0], stanza(`core:/stable:/v${minor}`), ...others.slice(1)].join("\n\n");
        host.run(`rm ${SOURCE.deb}; echo '${text("1.35")}' >${file}`);
        await host.download();
        await host.install("kubeadm");
        assert.equal(host.run(`cat ${file}`), text("1.36"));
        await host.rollBack();
        assert.equal(host.run(`cat ${file}`), text("1.35"));
    });

    it("cannot start a kubelet that is stopped, until they are installed", async () => {
        await host.download();
        const dropIn = "/run/systemd/system/kubelet.service.d/quorate-upgrade.conf";
        const isBlocked = `test -e "$(sed -n s/^ConditionPathExists=!//p ${dropIn})"`;
        host.run(`echo '${isBlocked}' >/etc/hook-kubelet; echo '[ $1 != is-active ]' >>/usr/bin/systemctl`);
        await host.install("kubelet");
        host.run(`test ! -e ${dropIn}`);
    });

    it("are rolled back to a version that the operator installed after an earlier download", async () => {
        await host.download();
        host.run("dpkg --install /srv/core:/stable:/v1.35/deb/*_1.35.5-*");
        const before = host.state();
        await host.download();
        await host.install("kubelet");
        await host.rollBack();
        assert.equal(host.state(), before);
    });

    it("are installed despite the hold of a package that no repository has any more", async () => {
        host.run(
            `printf 'Package: gone\\nStatus: hold ok not-installed\\nArchitecture: %s\\n\\n' $(dpkg --print-architecture) >>/var/lib/dpkg/status`,
        );
        const holds = host.run("apt-mark showhold");
        await host.download();
        await host.install("kubelet");
        assert.equal(host.run("apt-mark showhold"), holds);
    });

    it("are refused without the credentials that the package manager prints", async () => {
        const error = "E: https://me@corp:secret@mirror/a and https://mirror/b?token=secret failed";
        host.run(
            `rm /usr/bin/apt-get; printf '#!/bin/sh\\necho "${error}" >&2; exit 100' | install /dev/stdin /usr/bin/apt-get`,
        );
        await assert.rejects(host.resolve(), /E: https:..mirror.a and https:..mirror.b failed/);
    });

    it("are held again after a kill between the installation and apt-mark", async () => {
        const before = host.state();
        await host.download();
        const kill = 'timeout() { [ "$2 $3" != "apt-mark hold" ] || kill -9 $$; command timeout "$@"; }';
        assert.equal(host.attempt(`${kill}\n${kubernetesPackagesScript("install-kubelet", VERSION)}`).status, 137);
        await host.rollBack();
        assert.equal(host.state(), before);
    });

    it("are downloaded again after a kill before the download is complete", async () => {
        const before = host.state();
        const kill = 'mv() { [[ $2 != */old/kubelet.deb ]] || kill -9 $$; command mv "$@"; }';
        assert.equal(host.attempt(`${kill}\n${kubernetesPackagesScript("download", VERSION)}`).status, 137);
        await assert.rejects(host.install("kubeadm"), /packages of v1.36.3 are missing/);
        await host.download();
        await host.install("kubelet");
        await host.rollBack();
        assert.equal(host.state(), before);
    });
}
