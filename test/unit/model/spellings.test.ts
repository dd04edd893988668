import assert from "node:assert/strict";
import { veleroObjects } from "../../../components/workload/veleroObjects";
import { parseClusterConfig } from "../../../model/clusterConfig";
import { parseBackups } from "../components/workload/parsed";
import { backupsArgs } from "../components/workload/sampleArgs";
import { validClusters } from "../hostile/rightConfigs";
import { problemsOf } from "./refusals";
import { HOST_KEY, OTHER_HOST_KEY, sampleInput } from "./sampleConfig";

/** A copy with a value at a dotted path. */
function withValue(path: string, value: unknown, input: unknown = sampleInput()): unknown {
    const copy = structuredClone(input);
    const keys = path.split(".");
    const parent = keys.slice(0, -1).reduce((at, key) => ((at as Record<string, unknown>)[key] ??= {}), copy);
    (parent as Record<string, unknown>)[keys.at(-1)!] = value;
    return copy;
}

const RSA = `ssh-rsa ${Buffer.from(`\0\0\0\x07ssh-rsa\0\0\0\x01x\0\0\0\x20${"y".repeat(32)}`).toString("base64")}`;

describe("a configuration as people write it", () => {
    for (const [path, written, clean] of [
        ["ssh.port", "2222", 2222],
        ["ssh.port", null, undefined],
        ["protect", "false", false],
        ["protect", "No", false],
        ["pools", null, undefined],
        ["pools", "", undefined],
        ["ssh", null, undefined],
        ["proxy.none", "", undefined],
        ["pools", [{ name: "a", labels: null, taints: null }], [{ name: "a" }]],
        ["snapshots.interval", "0.125d", "3h"],
        ["hosts.0.hostKey", `${HOST_KEY}\n`, HOST_KEY],
        ["hosts.0.hostKey", ` ${HOST_KEY} root@lb1\r\n`, `${HOST_KEY} root@lb1`],
        ["hosts.0.hostKey", `10.89.0.11 ${HOST_KEY}`, HOST_KEY],
        ["hosts.0.hostKey", `[lb1]:2222\t${HOST_KEY}`, HOST_KEY],
        ["hosts.0.hostKey", `# lb1:22 SSH-2.0-OpenSSH_9.2\nlb1 ${RSA}\nlb1 ${HOST_KEY}\n`, HOST_KEY],
    ] as const) {
        it(`reads ${path}: ${JSON.stringify(written).slice(0, 40)}, without changing its input`, () => {
            const input = withValue(path, written);
            assert.deepEqual(parseClusterConfig(input), parseClusterConfig(withValue(path, clean)));
            assert.deepEqual(input, withValue(path, written));
        });
    }

    for (const [path, written, expected] of [
        ["versions.kubernetes", 1.36, /major, minor and patch.*v1\.36\.3/],
        ["versions.etcd", 3.6, /major, minor and patch/],
        ["versions.pause", 3.1, /is a number.*quotes/],
        ["hosts.0.role", undefined, /^is missing; write load-balancer, etcd, control-plane or worker/],
        ["hosts.0.hostkey", HOST_KEY, /did you mean "hostKey"/],
        ["hosts.0.hostKey", `@revoked lb1 ${HOST_KEY}`, /@revoked/],
        ["hosts.0.hostKey", `lb1 ${HOST_KEY}\nlb2 ${RSA}`, /several hosts/],
        ["hosts.0.hostKey", `${HOST_KEY}\n${OTHER_HOST_KEY}`, /several hosts/],
        ["hosts.0.hostKey", "-----BEGIN OPENSSH PRIVATE KEY-----\nhunter2", /^is a private key(?!.*hunter2)/],
        ["hosts", null, /^is missing; write a list/],
        ["ssh.port", "ssh", /is text; write a number/],
        ["ssh.port", "022", /is text; write a number/],
        ["ssh.port", "70000", /write 65535 or less/],
        ["ssh.port", 22.5, /write a whole number/],
        ["network.mode", "VXLAN", /write one of host-gw, vxlan, none/],
        ["artifacts.source", "web", /write one of release, mirror, bundle/],
        ["snapshots.interval", 3600, /unit/],
        ["network.hosts", "126.0.0.0/7", /overlaps 127\.0\.0\.0\/8/],
        ["network.pods", "169.0.0.0/8", /overlaps 169\.254\.0\.0\/16/],
    ] as const) {
        it(`suggests the correct spelling for ${path}: ${JSON.stringify(written)?.slice(0, 40)}`, () => {
            const messages = problemsOf(withValue(path, written)).map(({ message }) => message);
            assert.match(messages.find((message) => expected.test(message)) ?? messages.join("\n"), expected);
        });
    }

    it("never gets the validation library's default messages, at any key @slow", function () {
        this.timeout(0);
        const paths = (value: unknown): string[] =>
            typeof value !== "object" || value === null
                ? []
                : Object.entries(value).flatMap(([key, below]) => [key, ...paths(below).map((at) => `${key}.${at}`)]);
        const seen = new Set<string>();
        for (const valid of validClusters) {
            for (const path of paths(valid)) {
                const key = path.replace(/\d+/g, "");
                if (seen.has(key)) continue;
                seen.add(key);
                for (const value of [undefined, null, "", "?", -1, 1.5, 1e12, true, [], {}]) {
                    try {
                        parseClusterConfig(withValue(path, value, valid));
                    } catch (error) {
                        assert.equal((error as Error).name, "ConfigError", `${path}: ${(error as Error).stack}`);
                        assert.doesNotMatch((error as Error).message, /Invalid |Too (small|big)|"undefined"/);
                    }
                }
            }
        }
        assert.ok(seen.size > 50);
    });
});

describe("the interval of Velero backups", () => {
    for (const [written, sent] of [
        ["@every 1d", "@every 86400s"],
        ["@every 1h30m", "@every 1h30m"],
    ] as const) {
        it(`${written} reaches Velero, which has no unit for days, as ${sent}`, () => {
            const objects = veleroObjects(parseBackups("velero", { ...backupsArgs(), schedule: written }));
            assert.ok(JSON.stringify(objects).includes(`"schedule":"${sent}"`));
        });
    }
});
