import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { REPOSITORY_FUNCTIONS } from "../../../lab/image/signedRepository";
import { type PackageScope, packageScript } from "../../../steps/packages/packageScript";
import { sampleInventory } from "../../fakes/sampleCluster";
import { type Format, packageHost } from "./packageHost";

const inventory = sampleInventory();
const lb1 = inventory.hosts.find(({ name }) => name === "lb1")!;
const ADDRESSES = { main: "127.0.0.1", security: "127.0.0.2", vendor: "127.0.0.3" };
type Repository = keyof typeof ADDRESSES;
const ALL = Object.keys(ADDRESSES) as Repository[];

/** Serves /srv/www on the addresses in its arguments, and redirects /moved/PATH to /PATH of the first. */
const SERVER = `import http.server as h, os, sys, threading
class Handler(h.SimpleHTTPRequestHandler):
    def log_message(*_): pass
    def do_GET(self):
        del self.headers["If-Modified-Since"]
        if not self.path.startswith("/moved/"): return super().do_GET()
        self.send_response(302)
        self.send_header("Location", "http://" + sys.argv[1] + self.path[6:])
        self.end_headers()
os.chdir("/srv/www")
for address in sys.argv[1:]: threading.Thread(target=h.ThreadingHTTPServer((address, 80), Handler).serve_forever).start()
print(flush=True)`;

/** A host with the repositories of packageSources.sh, whose lists it has refreshed before. */
function subscribedHost(format: Format) {
    const text = (name: string) => readFileSync(path.join(__dirname, name), "utf8");
    const serve = (up: readonly Repository[]) => `ip link set lo up
        exec 3< <(python3 -c '${SERVER}' ${up.map((name) => ADDRESSES[name]).join(" ")})
        read -r <&3`;
    const host = packageHost(
        format,
        `format=${format} top=/tmp
        ${REPOSITORY_FUNCTIONS}
        ${/^package\(\) \{$[^]*?^\}$/m.exec(text("packageRepositories.sh"))![0]}
        ${text("packageSources.sh")}
        ${serve(ALL)}
        ${format === "deb" ? "apt-get update" : "dnf -y makecache"}`,
    );
    const versions = format === "deb" ? "dpkg-query --show" : "rpm --query --all --queryformat '%{NAME}\\t%{EVR}\\n'";
    return {
        plant: (fault: string) => host.run(`. /etc/sources.sh\n${fault}`),
        keyId: (name: string) =>
            host.run(`. /etc/sources.sh; gpg --with-colons --list-keys ${name} | awk -F: '$1 == "pub" { print $5 }'`),
        upgraded: () => host.run(`${versions} | sed -n 's/\\t2-1$//p' | sort | xargs`),
        /** @param down the repositories whose servers refuse connections */
        attempt(verb: "list" | "download" | "install", scope: PackageScope, down: readonly Repository[] = []) {
            const up = ALL.filter((name) => !down.includes(name));
            const { status, stdout, stderr } = host.attempt(
                `${serve(up)}\n${packageScript(verb, scope, inventory, lb1)}`,
            );
            assert.doesNotMatch(stdout + stderr, /secret/);
            const lines = stdout.split("\n").filter(Boolean).sort();
            const warnings = lines.filter((line) => line.startsWith("warning "));
            const names = lines.filter((line) => !warnings.includes(line)).join(" ");
            return { status, stderr, names, warnings: warnings.join("\n") };
        },
        run(verb: "list" | "download" | "install", scope: PackageScope, down: readonly Repository[] = []) {
            const { status, stderr, ...printed } = this.attempt(verb, scope, down);
            assert.equal(status, 0, stderr);
            return printed;
        },
        refusal(verb: "list" | "download", scope: PackageScope, down: readonly Repository[] = []) {
            const { status, stderr, names } = this.attempt(verb, scope, down);
            assert.deepEqual([status, names], [69, ""], stderr);
            return stderr;
        },
    };
}

for (const format of ["deb", "rpm"] as const) {
    describe(`a package source that ${format === "deb" ? "apt" : "dnf"} cannot use`, () => {
        const host = subscribedHost(format);
        const system = format === "deb" ? "base-files" : "glibc";
        const withoutVendor = `${system} haproxy keepalived openssl`;
        const everything = `agent ${withoutVendor} plugin`;
        const file = format === "deb" ? "/etc/apt/sources.list.d/vendor.list" : "/etc/yum.repos.d/vendor.repo";
        // dnf verifies the metadata only when it has changed.
        const signWith = (name: Repository, key: string) =>
            `${format === "rpm" ? `echo >>/srv/www/${name}/repodata/repomd.xml; ` : ""}sign ${name} ${key}`;

        it("is not reported while every source works", () => {
            assert.deepEqual(host.run("list", "all"), { names: everything, warnings: "" });
        });

        it("is a warning if it is a vendor's and its key has expired, and the other updates are installed", () => {
            host.plant(signWith("vendor", "expired"));
            const { names, warnings } = host.run("list", "security");
            assert.equal(names, "haproxy openssl");
            assert.match(warnings, /^warning .*http:\/\/127.0.0.3\/vendor.*signing key.*\/srv\/keys.asc.*$/);
            assert.ok(warnings.includes(file), warnings);
            if (format === "deb") assert.ok(warnings.includes(`EXPKEYSIG ${host.keyId("expired")}`), warnings);
            assert.equal(host.run("download", "all").warnings, "", "the plan has reported it");
            assert.equal(host.upgraded(), "");
            assert.equal(host.run("install", "all").warnings, "");
            assert.equal(host.upgraded(), withoutVendor);
            assert.equal(host.run("list", "all").names, format === "deb" ? "" : "plugin");
        });

        const faults: (readonly [string, string, RegExp])[] = [
            ["has an unknown key", signWith("vendor", "unknown"), /(NO_PUBKEY|signature).*signing key/],
            ["is gone", "rm -r /srv/www/vendor", /404.*correct its URL/],
            ["is unreachable", `sed -i s/127.0.0.3/127.0.0.4/ ${file}`, /connect.*reachable/],
        ];
        if (format === "deb") {
            faults.push(
                [
                    "has an expired Release file",
                    "sign vendor current 'Valid-Until: Fri, 03 Jan 2020 00:00:00 UTC'",
                    /InRelease is expired\. .*clock/,
                ],
                ["has a new origin", "sign vendor current 'Origin: other'", /Origin.*--allow-releaseinfo-change/],
                [
                    "redirects to a repository with an expired key",
                    `sed -i s,/vendor,/moved/vendor, ${file}; sign vendor expired`,
                    /127.0.0.3\/moved\/vendor.*EXPKEYSIG/,
                ],
                [
                    "is a list of unreachable mirrors",
                    `echo http://127.0.0.4/vendor >/etc/mirrors; sed -i 's,http[^ ]*,mirror+file:/etc/mirrors,' ${file}`,
                    /mirror\+file:\/etc\/mirrors.*connect/,
                ],
            );
        }
        for (const [fault, plant, warning] of faults) {
            it(`is one warning if it is a vendor's and ${fault}`, () => {
                host.plant(plant);
                const { names, warnings } = host.run("list", "all");
                assert.equal(names.replace(" plugin", ""), withoutVendor);
                assert.match(warnings, warning);
                assert.doesNotMatch(warnings, /\n/);
            });
        }

        it("does not stop an installation after the download, even if every source is down", () => {
            host.run("download", "all");
            assert.equal(host.run("install", "all", ALL).warnings, "");
            assert.equal(host.upgraded(), everything);
        });

        it("is a warning if its outage starts after the plan, and nothing was downloaded", () => {
            host.run("list", "all");
            assert.match(host.run("install", "all", ["vendor"]).warnings, /127.0.0.3\/vendor/);
            assert.equal(host.upgraded(), withoutVendor);
        });

        it("is used again by the next plan after its outage", () => {
            host.run("download", "all", ["vendor"]);
            assert.deepEqual(host.run("list", "all"), { names: everything, warnings: "" });
            host.run("install", "all");
            assert.equal(host.upgraded(), everything);
        });

        const packageFaults = {
            missing: (name: Repository) => `rm /srv/www/${name}/*.${format}`,
            ...(format === "rpm" && {
                "signed with an unknown key": (name: Repository) =>
                    `sign_packages ${name} unknown; sign ${name} current`,
            }),
        };
        for (const [fault, plant] of Object.entries(packageFaults)) {
            it(`is found by the download if its packages are ${fault}`, () => {
                host.plant(plant("vendor"));
                assert.match(host.run("download", "all").warnings, /^warning .*download agent .*127.0.0.3\/vendor.*$/);
                host.run("install", "all", ALL);
                assert.equal(host.upgraded(), withoutVendor);
            });

            it(`is refused by the download if the job needs it and its packages are ${fault}`, () => {
                host.plant(plant("security"));
                assert.match(host.refusal("download", "all"), /127.0.0.2\/security/);
            });
        }

        it("is refused if it has the security updates, and works once its key is replaced", () => {
            host.plant(signWith("security", "unknown"));
            for (const scope of ["security", "all"] as const) {
                const refusal = host.refusal("list", scope);
                assert.match(refusal, /^.*http:\/\/127.0.0.2\/security.*\/srv\/keys.asc.*\n$/);
                if (format === "deb") assert.ok(refusal.includes(host.keyId("unknown")), refusal);
            }
            host.plant("gpg --armor --export >/srv/keys.asc");
            assert.deepEqual(host.run("list", "security"), { names: "haproxy openssl", warnings: "" });
        });

        it("is a warning if another source has the same security updates", () => {
            const copy = file.replace("vendor", "copy");
            host.plant(
                `sed 's/127.0.0.2/127.0.0.4/; s/appstream/&-copy/' ${file.replace("vendor", "security")} >${copy}`,
            );
            const { names, warnings } = host.run("list", "security");
            assert.equal(names, "haproxy openssl");
            assert.match(warnings, /127.0.0.4\/security/);
        });

        it("is refused if it has the operating system", () => {
            assert.match(host.refusal("list", "all", ["main"]), /127.0.0.1\/main/);
            if (format === "rpm") host.refusal("list", "security", ["main"]);
            else assert.equal(host.run("list", "security", ["main"]).names, "haproxy openssl");
        });

        it("is refused if no source could be refreshed", () => {
            host.plant(`rm ${file.replace("vendor", "{main,security}")}`);
            assert.match(host.refusal("list", "all", ["vendor"]), /127.0.0.3\/vendor/);
        });

        if (format === "rpm") return;

        it("is distinguished from the other suites of its stanza in a .sources file", () => {
            const stanza = (name: Repository, suites: string) =>
                `Types: deb\nURIs: http://${ADDRESSES[name]}/${name}\nSuites: ${suites}\n# Comment\nComponents: main\nArchitectures: all\nSigned-By: /srv/keys.asc\n`;
            const stanzas = [
                "# Comment\n",
                `${stanza("vendor", "disabled")}Enabled: no\n\n`,
                stanza("security", "stable-security"),
                stanza("main", "stable\n stable-backports"),
            ];
            host.plant(
                `cd /etc/apt/sources.list.d; rm main.list security.list; echo '${stanzas.join("\n")}' >os.sources`,
            );
            const { names, warnings } = host.run("list", "all");
            assert.equal(names, everything);
            assert.match(warnings, /^warning .*main stable-backports.*404.*os.sources$/);
        });

        it("is not blamed for a malformed list", () => {
            host.plant(`echo deb >${file}`);
            const { status, stderr } = host.attempt("list", "all");
            assert.equal(status, 100);
            assert.match(stderr, /Malformed line 1 in source list/);
        });
    });
}
