import { mkdirSync } from "node:fs";
import type { BashHost } from "./bashHost";

/** By unit name, the files that a service reads when it starts or reloads. */
export type FakeServices = Readonly<Record<string, readonly string[]>>;

const UNITS = "/etc/systemd/system";

/**
 * A stateful fake of systemctl. For each unit it keeps `UNIT.enabled`, `UNIT.active` and, in `UNIT.loaded`, the
 * configuration that it runs with, all in /services. `units` has the unit files as of the last daemon-reload, which a
 * service starts with.
 */
export function fakeSystemd(host: BashHost, services: FakeServices): void {
    const configured = Object.entries(services).map(
        ([unit, files]) => `${unit}) files=(${files.map((file) => `"${host.at(file)}"*`).join(" ")}) ;;`,
    );
    mkdirSync(host.at("/services"), { recursive: true });
    host.fake(
        "systemctl",
        `state="${host.at("/services")}"
        verb=$1
        while [[ \${2:-} == --* ]]; do shift; done
        unit=\${2:-}
        files=()
        case $unit in ${configured.join(" ")} esac
        load() {
            : >"$state/$unit.active"
            : >"$state/$unit.loaded"
            for file in "\${files[@]}"; do [ ! -f "$file" ] || printf '%s\\n' "$(<"$file")" >>"$state/$unit.loaded"; done
        }
        case $verb in
            is-enabled) [ -e "$state/$unit.enabled" ] ;;
            is-active) [ -e "$state/$unit.active" ] ;;
            enable) sed -n 's/^WantedBy=//p' "${host.at(UNITS)}/$unit" 2>/dev/null >"$state/$unit.enabled" || : ;;
            start) [ -e "$state/$unit.active" ] || load ;;
            restart) load ;;
            reload | kill) [ -e "$state/$unit.active" ] && load ;;
            stop) rm -f "$state/$unit.active" "$state/$unit.loaded" ;;
            daemon-reload) find "${host.at(UNITS)}" -type f ! -name '*.staged' 2>/dev/null | sort | xargs -r cat >"$state/units" ;;
        esac`,
    );
}

/** The configuration that a service last loaded. */
export function loaded(host: BashHost, unit: string): string {
    return host.read(`/services/${unit}.loaded`);
}
