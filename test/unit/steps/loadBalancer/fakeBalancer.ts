import type { BashHost } from "../bashHost";
import { fakeSystemd } from "../fakeServices";

export const HAPROXY = "/etc/haproxy/haproxy.cfg";
export const KEEPALIVED = "/etc/keepalived/keepalived.conf";

export const POUND = "/etc/pound.cfg";

/** Fakes a load balancer's programs. Each rejects a configuration that contains the word `wrong`. */
export function fakeBalancer(host: BashHost): void {
    fakeSystemd(host, {
        "haproxy.service": [HAPROXY],
        "keepalived.service": [KEEPALIVED],
        "pound.service": [POUND],
    });
    const checks = 'for file; do :; done; ! grep wrong "$file"';
    host.fake("haproxy", checks);
    host.fake("keepalived", checks);
    host.fake("pound", `[ "$1" != -V ] || { echo "pound (pound) 4.16"; exit; }; ${checks}`);
    host.fake("curl", "[[ $* != *num_connects* ]] || echo 1");
    host.fake("socat", 'cat >/dev/null; echo "Pid: $$"');
    host.fake("ip", 'echo "2: eth0    inet 10.89.0.11/24 scope global eth0"');
}
