import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import type { BashHost } from "../../unit/steps/bashHost";

/**
 * Activates an alarm in a real etcd, with the request that etcd's own checks send.
 * @param id the member's ID, in hexadecimal
 */
export function raiseAlarm(host: BashHost, url: string, alarm: "NOSPACE" | "CORRUPT", id: string): void {
    const pki = host.at("/etc/kubernetes/pki/etcd");
    const tls = ["--cacert", `${pki}/ca.crt`, "--cert", `${pki}/healthcheck-client.crt`];
    const request = JSON.stringify({ action: "ACTIVATE", memberID: BigInt(`0x${id}`).toString(), alarm });
    const args = [...tls, "--key", `${pki}/healthcheck-client.key`, "--data", request, `${url}/v3/maintenance/alarm`];
    assert.match(execFileSync("curl", ["-sS", "--noproxy", "*", ...args], { encoding: "utf8" }), new RegExp(alarm));
}
