import assert from "node:assert/strict";
import { existsSync, rmSync } from "node:fs";
import { parseAutomaticReboots, parsePackageState } from "../../../../maintenance/adapters/host/releaseOutput";
import { automaticRebootWarning } from "../../../../maintenance/checks/automaticReboots";
import { SHOW_PACKAGE_STATE, SHOW_AUTOMATIC_REBOOTS } from "../../../../steps/packages/packageState";
import { bashHost } from "../bashHost";
import { runOnHost } from "./packageHost";

const SCHEDULED = "/run/systemd/shutdown/scheduled";

describe("a host's automatic reboots", () => {
    const host = bashHost();
    beforeEach(() => timers({}));

    /** @param states for each timer, the queries of systemctl that succeed */
    function timers(states: Record<string, string>) {
        const cases = Object.entries(states).map(([timer, query]) => `"${query} --quiet ${timer}.timer") ;;`);
        host().fake("systemctl", `case "$*" in ${cases.join(" ")} *) exit 1 ;; esac`);
    }
    function reboots() {
        const script = SHOW_AUTOMATIC_REBOOTS.replaceAll("/usr/share/", host().at("/usr/share/"));
        const { code, stdout, stderr } = host().runWith(["timeout", "awk", "tail"], script);
        assert.deepEqual([code, stderr], [0, ""]);
        return parseAutomaticReboots(stdout);
    }
    const warnings = () => reboots().map((reboot) => automaticRebootWarning("cp2", reboot));
    function followAdvice() {
        const [{ next }] = warnings();
        assert.equal(host().run(next.split("`")[1]).code, 0);
    }

    it("are none on a host without an update program or a scheduled shutdown", () => {
        assert.deepEqual(reboots(), []);
        assert.deepEqual(host().calls(), []);
    });

    for (const [mode, found] of [
        ["reboot", ["a reboot is scheduled for 2027-01-05 02:00 UTC"]],
        ["poweroff", ["a shutdown is scheduled for 2027-01-05 02:00 UTC"]],
        ["dry-reboot", []],
    ])
        it(`follow systemd's schedule of a ${mode}`, () => {
            host().write(SCHEDULED, `USEC=1799114400000000\nWARN_WALL=1\nMODE=${mode}\nWALL_MESSAGE=MODE=x\n`);
            assert.deepEqual(
                warnings().map((warning) => warning.found),
                found,
            );
        });

    it("include a schedule that cannot be parsed", () => {
        host().write(SCHEDULED, "");
        assert.equal(warnings()[0].found, "a shutdown is scheduled");
    });

    it("are part of the package state, which status reads", () => {
        host().write(SCHEDULED, "USEC=1799114400000000\nMODE=reboot\n");
        assert.deepEqual(parsePackageState(runOnHost(host(), SHOW_PACKAGE_STATE).stdout).automaticReboots, [
            { kind: "scheduled", action: "reboot", at: new Date("2027-01-05T02:00Z") },
        ]);
    });

    describe("by unattended-upgrades, with the real apt-config", () => {
        const ENABLED = [{ kind: "enabled", program: "unattended-upgrades", file: "/etc/apt/apt.conf" }];
        const configure = (text: string) => host().write("/etc/apt/apt.conf.d/zz-local", text);
        before(function () {
            if (!existsSync("/usr/bin/apt-config")) this.skip();
        });
        beforeEach(() => {
            host().write("/apt-root.conf", `Dir "${host().at("/")}";\n`);
            host().fake("apt-config", `APT_CONFIG=${host().at("/apt-root.conf")} exec /usr/bin/apt-config "$@"`);
            host().fake("unattended-upgrade");
            host().write("/etc/apt/apt.conf.d/20auto-upgrades", 'APT::Periodic::Unattended-Upgrade "1";\n');
            host().write("/etc/apt/apt.conf.d/50unattended-upgrades", 'Unattended-Upgrade::Automatic-Reboot "true";\n');
            timers({ "apt-daily-upgrade": "is-active" });
        });

        it("are found in any spelling, and the advice disables them wherever they are set", () => {
            assert.deepEqual(reboots(), ENABLED);
            host().write("/etc/apt/apt.conf", 'unattended-upgrade { automatic-reboot "yes"; }; // no newline');
            assert.deepEqual(reboots(), ENABLED);
            followAdvice();
            assert.deepEqual(reboots(), []);
        });

        for (const setting of [
            'Unattended-Upgrade::Automatic-Reboot "false";',
            "#clear Unattended-Upgrade::Automatic-Reboot;",
            'APT::Periodic::Unattended-Upgrade "0";',
            'APT::Periodic::Enable "0";',
        ])
            it(`are none after ${setting}`, () => {
                configure(`${setting}\n`);
                assert.deepEqual(reboots(), []);
            });

        it("need the program, and a timer that runs now or after the next boot", () => {
            timers({});
            assert.deepEqual(reboots(), []);
            timers({ "apt-daily-upgrade": "is-enabled" });
            assert.deepEqual(reboots(), ENABLED);
            host().fake("systemctl", "exit 124");
            assert.deepEqual(reboots(), ENABLED);
            rmSync(host().at("/fakes/unattended-upgrade"));
            assert.deepEqual(reboots(), []);
        });

        it("are unknown if apt rejects its configuration", () => {
            configure('Unattended-Upgrade::Automatic-Reboot "true"\n');
            assert.match(warnings()[0].found, /^could not check whether unattended-upgrades/);
        });

        it("do not run a setting as a command", () => {
            configure(`APT::Periodic::Unattended-Upgrade "';systemctl injected;'$(systemctl injected)";\n`);
            reboots();
            assert.ok(!host().calls().includes("systemctl injected"));
        });
    });

    describe("by dnf-automatic", () => {
        const FILE = "/etc/dnf/automatic.conf";
        const ENABLED = [{ kind: "enabled", program: "dnf-automatic", file: FILE }];
        const configure = (...lines: string[]) => host().write(FILE, ["[commands]", ...lines, ""].join("\n"));

        it("are found, and the advice disables only them", () => {
            configure("apply_updates = True", "reboot=when-needed", "reboot_command = shutdown -r +5");
            timers({ "dnf-automatic": "is-active" });
            assert.deepEqual(reboots(), ENABLED);
            followAdvice();
            assert.deepEqual(reboots(), []);
            assert.match(host().read(FILE), /apply_updates = True\nreboot = never\nreboot_command = shutdown/);
        });

        it("need a timer that installs updates", () => {
            configure("apply_updates = no", "reboot = when-changed");
            timers({ "dnf-automatic": "is-active", "dnf-automatic-download": "is-active" });
            assert.deepEqual(reboots(), []);
            timers({ "dnf-automatic-install": "is-active" });
            assert.deepEqual(reboots(), ENABLED);
            configure("apply_updates = yes", "reboot = when-changed");
            timers({});
            assert.deepEqual(reboots(), []);
        });

        it("ignore comments and other sections", () => {
            configure("# reboot = when-needed", "[base]", "reboot = when-needed");
            timers({ "dnf-automatic-install": "is-active" });
            assert.deepEqual(reboots(), []);
        });

        it("follow dnf5's overrides of its defaults", () => {
            const defaults = "[commands]\napply_updates = yes\nreboot = never\n";
            host().write("/usr/share/dnf5/dnf5-plugins/automatic.conf", defaults);
            timers({ "dnf5-automatic": "is-active" });
            assert.deepEqual(reboots(), []);
            configure("reboot = when-needed");
            assert.deepEqual(reboots(), ENABLED);
        });
    });
});
