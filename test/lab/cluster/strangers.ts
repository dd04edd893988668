import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { ensurePrograms } from "../../../lab/programs";
import { Progress } from "../../../lab/progress";
import { findHost } from "../../../lab/topology";
import { until } from "../../../lab/wait";
import type { ClusterLab } from "../clusterLab";
import { API, whileProbing } from "../probing";
import { OUTSIDE_PORT, MALICIOUS_ANNOTATIONS, apply, request, outside } from "../strangers/ingresses";
import { requestsOutsideDuring } from "../strangers/listener";
import { type VrrpSender, podOn, sendVrrp } from "../strangers/vrrp";
import { healthy } from "./healthy";
import { kubectlOk } from "./pods";

/** Skipper polls for routes once a second. */
const ROUTES_MS = 5_000;

/**
 * Test cases for forged VRRP packets and malicious Ingresses. They need an application pod on w1, delete the ingress's
 * admission policy bindings, and leave their Ingresses behind.
 */
export function untrustedInputCases(lab: ClusterLab): void {
    before(async () => {
        await ensurePrograms(["python3"], new Progress());
        await healthy(lab);
    });

    const strangers: Readonly<Record<string, () => VrrpSender>> = {
        "a pod": () => ({ enter: podOn(lab, "w1") }),
        "a pod with a load balancer's address": () => ({ enter: podOn(lab, "w1"), forged: findHost("lb1").address }),
        "a pod with the other load balancer's address": () => ({
            enter: podOn(lab, "w1"),
            forged: findHost("lb2").address,
        }),
        "another host of the same network": () => ({ enter: [] }),
    };
    for (const [from, stranger] of Object.entries(strangers)) {
        it(`does not move the VIP when VRRP packets come from ${from}`, async () => {
            await whileProbing(
                lab,
                `vrrp-from-${from.replaceAll(/\W+/g, "-")}`,
                async () => {
                    const seen = await sendVrrp(lab, stranger());
                    // One line each: the number of polls, and the number of addresses, which must never change.
                    const owners = seen.map((text) => /^\s*\d+ ([01])$/.exec(text)?.[1]);
                    assert.deepEqual([...owners].sort(), ["0", "1"], seen.join("\n--\n"));
                },
                API,
            );
        });
    }

    for (const [attempt, annotations] of Object.entries(MALICIOUS_ANNOTATIONS)) {
        it(`refuses an Ingress that would ${attempt}`, async () => {
            const { status, stdout, stderr } = await apply(lab, "refused", annotations);
            assert.notEqual(status, 0, stdout);
            const [annotation = ""] = Object.keys(annotations);
            assert.match(stderr, /denied|forbidden/i);
            assert.ok(stderr.includes(annotation), stderr);
        });
    }

    it("admits Ingresses without such settings", async () => {
        const { status, stderr } = await apply(lab, "plain", {});
        assert.equal(status, 0, stderr);
        await untilServed("plain");
    });

    // The bindings that are deleted from here on are not recreated.
    it("serves no file and runs no code even if such an Ingress is admitted", async () => {
        await kubectlOk(lab, "delete", "validatingadmissionpolicybindings", "--all");
        await until({
            what: "the policies to be out of force",
            deadlineMs: 30_000,
            intervalMs: 1000,
            observe: () => apply(lab, "files", MALICIOUS_ANNOTATIONS["serve the proxy's files"]!),
            satisfied: ({ status }) => status === 0,
            describe: ({ stderr }) => stderr,
        });
        assert.equal((await apply(lab, "code", MALICIOUS_ANNOTATIONS["run code in the proxy"]!)).status, 0);
        assert.equal((await apply(lab, "routes", MALICIOUS_ANNOTATIONS["bring routes of its own"]!)).status, 0);
        assert.equal((await apply(lab, "later", {})).status, 0);
        await untilServed("later");
        await pause(ROUTES_MS);
        for (const name of ["files", "routes"]) {
            for (const file of ["/hosts", "/passwd", "/resolv.conf"]) {
                const answer = await request(lab, name, file);
                assert.doesNotMatch(answer, /localhost|root:|nameserver/, `${name}${file}`);
            }
        }
        assert.doesNotMatch(await request(lab, "code", "/hostname"), /taken over/);
        await untilServed("later");
        await healthy(lab);
    });

    it("does not redirect any requests either", async () => {
        const tries = {
            copied: MALICIOUS_ANNOTATIONS["copy requests to somebody else"]!,
            leave: MALICIOUS_ANNOTATIONS["authorize requests through an outside webhook"]!,
            inside: MALICIOUS_ANNOTATIONS["send requests to an address inside"]!,
            elsewhere: { "zalando.org/skipper-filter": `setDynamicBackendUrl("${outside}")` },
        };
        const requested = await requestsOutsideDuring(lab, OUTSIDE_PORT, async () => {
            for (const [name, annotations] of Object.entries(tries)) {
                const { status, stderr } = await apply(lab, name, annotations);
                assert.equal(status, 0, stderr);
            }
            assert.equal((await apply(lab, "latest", {})).status, 0);
            await untilServed("latest");
            await pause(ROUTES_MS);
            for (const name of Object.keys(tries)) {
                for (const file of ["/hostname", "/metrics"]) {
                    const answer = await request(lab, name, file);
                    // The listener's response, and the ingress controller's metrics.
                    assert.doesNotMatch(answer, /stranger|skipper_|go_goroutines/, `${name}${file}`);
                }
            }
        });
        assert.deepEqual(requested, []);
        await untilServed("latest");
    });

    async function untilServed(name: string): Promise<void> {
        await until({
            what: `${name} to be served`,
            deadlineMs: 30_000,
            intervalMs: 500,
            observe: () => request(lab, name, "/hostname"),
            satisfied: (answer) => answer.startsWith("200\nweb-"),
            describe: (answer) => answer,
        });
    }
}
