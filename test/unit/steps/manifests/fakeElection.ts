import type { BashHost } from "../bashHost";

/**
 * The Lease of one component, held by cp2, on a clock that only `sleep` advances. Call it after `fakeKubelet`. This host's instance
 * acquires a released Lease when it resumes. Its manifest decides the rest: with `crashes` it exits after leading for 20 s, with
 * `unlucky` it loses the Lease then, once, with `hangs` it never renews, and with `slow` another instance is faster.
 */
export function fakeElection(host: BashHost, component: string): void {
    const [clock, holder, verified, since] = ["clock", "holder", "verified", "since"].map((name) =>
        host.at(`/lease/${name}`),
    );
    const process = host.at(`/running/${component}`);
    const log = `/var/log/pods/kube-system_${component}-cp1_0a/${component}/0.log`;
    host.write(log, "");
    for (const [name, value] of Object.entries({ clock: "1000", holder: "cp2_a", verified: "", since: "0" }))
        host.write(`/lease/${name}`, value);
    host.fake("uname", "echo cp1");
    host.fake("systemd-run");
    host.fake("date", `[ "$1" = +%s ] || exec /bin/date "$@"; cat ${clock}`);
    // The watchdog of `bounded` sleeps for 1 s.
    host.fake(
        "sleep",
        `[[ $1 != 1 && $1 != 0.* ]] || exec /bin/sleep "$1"; echo $(($(<${clock}) + ($1 < 10 ? 10 : $1))) >${clock}`,
    );
    host.fake(
        "kill",
        `[[ $1 == -CONT && ! -s ${holder} ]] || exit 0
        if grep -q slow ${process}/manifest; then echo cp3_a; else echo cp1_a; fi >${holder}; cp ${clock} ${since}`,
    );
    host.fake(
        "lease",
        `exits() { echo "time stderr F $1" >${host.at(log)}; echo "$(seq -s ' ' 21) $RANDOM" >${process}/stat; echo cp2_a >${holder}; }
        case $* in
            *annotate*) echo "\${!#}" | cut -d= -f2 >${verified} ;;
            *patch*leaseDurationSeconds*) echo quorate >${holder} ;;
            *patch*) : >${holder} ;;
            *) renewed=$(<${clock})
                if [[ $(<${holder}) == cp1_* ]]; then
                    case $(<${process}/manifest),$((renewed - $(<${since}) >= 20)) in
                        crashes,1) exits "open /missing: no such file" ;;
                        unlucky,1) [ -s ${host.at(log)} ] || exits "leaderelection lost" ;;
                        hangs,*) renewed=0 ;;
                    esac
                fi
                echo "15|$renewed||$(<${verified})|$(<${holder})" ;;
        esac`,
    );
}
