import assert from "node:assert/strict";
import { createPublicKey, verify } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { ensureDebianFiles } from "../../../lab/artifacts/debian";
import { OWN_FLAGS } from "../../../lab/kubeadm/installers";
import { Progress } from "../../../lab/progress";
import { findHost } from "../../../lab/topology";
import { untilSucceeds } from "../../../lab/wait";
import { debianProgram } from "../../contract/steps/balancerPrograms";
import { freePort } from "../../contract/steps/freePort";
import { testCa } from "../../fakes/testCertificates";
import type { ClusterLab } from "../clusterLab";
import { CONTROL_PLANES, NODES } from "../existing/hosts";
import type { Operator } from "../existing/operator";
import { BackgroundProcess } from "./backgroundProcess";
import { applyObjects, kubectlOk } from "./pods";

/** Something around the cluster that a rotation must not hurt. A hook gets the command's output, and throws to report. */
export interface Witness {
    readonly name: string;
    before?(): Promise<void>;
    /** Only if `quorate rotate` stops before the switch. */
    afterTrust?(output: string): Promise<void>;
    afterSwitch?(output: string): Promise<void>;
    afterFinish?(output: string): Promise<void>;
    stop?(): Promise<void>;
}

async function stop(running: BackgroundProcess | undefined): Promise<void> {
    running?.signal("SIGKILL");
    await running?.ended;
}

/** Both plans name exactly these other clients of etcd, and could observe everything. */
export function plans(etcdClients = "none is connected now, but a backup job may be one"): Witness {
    async function check(output: string): Promise<void> {
        const named = /Other clients of etcd.*--finish: (.*)/.exec(output)?.[1];
        assert.equal(named, etcdClients, `expected "${etcdClients}" as etcd's other clients, but found "${named}"`);
        assert.equal(/.*(: not checked \(|were not checked|are blocked by).*/.exec(output)?.[0], undefined);
    }
    return { name: "the plan", afterSwitch: check, afterFinish: check };
}

/** A webhook for one Secret, at a closed port of the API server's own host. It exists only for one dry run. */
export function deadWebhook(lab: ClusterLab): Witness {
    const metadata = { name: "guarded", labels: { "lab.test/guarded": "true" } };
    const webhook = {
        name: "dead.lab.test",
        clientConfig: { url: "https://127.0.0.1:1/" },
        rules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["UPDATE"], resources: ["secrets"] }],
        objectSelector: { matchLabels: metadata.labels },
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
    };
    const kind = "ValidatingWebhookConfiguration";
    return {
        name: "a dead webhook",
        async before() {
            try {
                await applyObjects(lab, [
                    { apiVersion: "v1", kind: "Secret", metadata: { ...metadata, namespace: "default" } },
                    { apiVersion: "admissionregistration.k8s.io/v1", kind, metadata, webhooks: [webhook] },
                ]);
                const { stdout, stderr } = await lab.quorate("rotate", "--dry-run", "--no-probe");
                const named = 'blocked by: webhook "dead.lab.test" (for example of default/guarded)';
                assert.ok((stdout + stderr).includes(named), `the plan does not name it:\n${stdout}${stderr}`);
            } finally {
                await kubectlOk(lab, "delete", `${kind}/guarded`, "secret/guarded", "--ignore-not-found");
            }
        },
    };
}

const START_TIME = "process_start_time_seconds";

/**
 * Debian's Prometheus on the lab's machine. It scrapes the members' client port with copies of the old CA and an old
 * certificate. A failed scrape is excused only if its error is not about a certificate, and the member has another start
 * time in the next successful scrape than in the previous one.
 */
export function etcdScraper(lab: ClusterLab, targets = CONTROL_PLANES.map((host) => `${findHost(host).address}:2379`)) {
    let prometheus: BackgroundProcess | undefined;
    let directory: string | undefined;
    let address: string;
    const failures = () => prometheus.output.split("\n").filter((line) => line.includes("Scrape failed"));

    /** Each member's scrapes so far: its start time, or undefined for a failure. */
    async function scrapes() {
        const samples = async (metric: string) => {
            const url = `http://${address}/api/v1/query?query=${metric}[3h]`;
            const { status, stdout, stderr } = await lab.program("curl", "-fsSg", "--noproxy", "*", url);
            assert.equal(status, 0, `Prometheus does not respond: ${stderr}${prometheus.output.slice(-1000)}`);
            const { result } = JSON.parse(stdout).data;
            return (target: string) => result.find((each) => each.metric.instance === target)?.values ?? [];
        };
        const [up, started] = [await samples("up"), await samples(START_TIME)];
        return targets.map((target) => {
            const startAt = new Map(started(target));
            return { target, starts: up(target).map(([time]) => startAt.get(time)) };
        });
    }

    return {
        name: "Prometheus, with etcd's old CA and certificate",
        async before() {
            const root = await ensureDebianFiles("prometheus", ["prometheus"], new Progress());
            directory = mkdtempSync(path.join(tmpdir(), "quorate-scraper-"));
            const copy = async (name: string) => {
                writeFileSync(path.join(directory, name), await lab.on("cp1", `cat /etc/kubernetes/pki/etcd/${name}`));
                return path.join(directory, name);
            };
            const job = {
                job_name: "etcd",
                scheme: "https",
                scrape_interval: "10s",
                scrape_timeout: "10s",
                tls_config: {
                    ca_file: await copy("ca.crt"),
                    cert_file: await copy("healthcheck-client.crt"),
                    key_file: await copy("healthcheck-client.key"),
                },
                static_configs: [{ targets }],
                metric_relabel_configs: [{ source_labels: ["__name__"], regex: START_TIME, action: "keep" }],
            };
            writeFileSync(`${directory}/prometheus.yml`, JSON.stringify({ scrape_configs: [job] }));
            address = `127.0.0.1:${await freePort()}`;
            const flags = [`--config.file=${directory}/prometheus.yml`, `--storage.tsdb.path=${directory}/data`];
            flags.push(`--web.listen-address=${address}`, "--log.level=debug");
            prometheus = new BackgroundProcess(
                lab.startProgram(...debianProgram(root, "usr/bin/prometheus"), ...flags),
            );
            await untilSucceeds("Prometheus to scrape every member", 120_000, async () => {
                for (const { target, starts } of await scrapes())
                    assert.ok(starts.at(-1), `${target} is not scraped: ${failures().at(-1)}`);
            });
        },
        async afterSwitch() {
            const all = await scrapes();
            const problems = failures().filter((line) => /x509|certificate|remote error: tls/.test(line));
            for (const { target, starts } of all) {
                const unexcused = starts.filter((start, index) => {
                    const next = starts.slice(index).find(Boolean);
                    return !start && (!next || next === starts.slice(0, index).findLast(Boolean));
                });
                const failed = starts.filter((start) => !start).length;
                console.log(`      ${target}: ${starts.length} scrapes, ${failed - unexcused.length} during a restart`);
                if (unexcused.length > 0) problems.push(`${target}: ${unexcused.length} failed outside a restart`);
                if (new Set(starts.filter(Boolean)).size < 3) problems.push(`${target}: not scraped in every stage`);
            }
            assert.ok(problems.length === 0, [...problems.slice(-9), "The log:", ...failures().slice(-20)].join("\n"));
        },
        afterFinish: () => stop(prometheus),
        async stop() {
            await stop(prometheus);
            if (directory) rmSync(directory, { recursive: true });
        },
    } satisfies Witness;
}

const FILE_SERVER = `
const [directory, port] = process.argv.slice(1);
const read = (name) => require("node:fs").readFileSync(directory + "/" + require("node:path").basename(name));
require("node:https")
    .createServer(JSON.parse(read("tls")), (request, response) => response.end(read(request.url)))
    .listen(Number(port), "127.0.0.1", () => console.log("listening"));
`;
const POD_TOKENS = "grep -H . /var/lib/kubelet/pods/*/volumes/*projected/kube-api-access-*/token";

/**
 * An issuer with a static copy of the JWKS, which changes only when the command says so. Tokens outlive a stage, so
 * the verifier checks every pod's token with the copy of each stage, at its end.
 */
export function staticIssuer(lab: ClusterLab, operator: () => Operator): Witness {
    const issuer = OWN_FLAGS["service-account-issuer"];
    let server: BackgroundProcess | undefined;
    let [first, copy] = [[], []];
    const file = (name: string) => operator().file(`issuer/${name}`);

    async function publish(): Promise<void> {
        const text = await kubectlOk(lab, "get", "--raw", "/openid/v1/jwks");
        writeFileSync(file("jwks"), text);
        copy = JSON.parse(text).keys;
    }

    /** The files of the tokens that these keys do not verify. */
    async function rejectedBy(keys): Promise<string[]> {
        const lines = await Promise.all(NODES.map(async (node) => (await lab.on(node, POD_TOKENS)).split("\n")));
        return lines.flat().flatMap((line) => {
            const [name, token] = line.split(":");
            const [header, claims, signature] = token.split(".");
            const key = keys.find(({ kid }) => kid === JSON.parse(Buffer.from(header, "base64url").toString()).kid);
            const [data, proof] = [Buffer.from(`${header}.${claims}`), Buffer.from(signature, "base64url")];
            return key && verify("sha256", data, createPublicKey({ key, format: "jwk" }), proof) ? [] : name;
        });
    }

    async function assertAccepted(): Promise<void> {
        const rejected = await rejectedBy(copy);
        assert.ok(rejected.length === 0, `the published keys do not verify ${rejected.join(", ")}`);
    }

    return {
        name: "a verifier with a static copy of the JWKS",
        async before() {
            mkdirSync(file(""));
            const ca = testCa();
            writeFileSync(file("ca"), ca.pem);
            writeFileSync(file("tls"), JSON.stringify(ca.issue("127.0.0.1", new Date(Date.now() + 86_400_000))));
            writeFileSync(file("openid-configuration"), JSON.stringify({ issuer, jwks_uri: `${issuer}/jwks` }));
            operator().environment = { ...operator().environment, CURL_CA_BUNDLE: file("ca") };
            await publish();
            first = copy;
            server = new BackgroundProcess(lab.startProgram("node", "-e", FILE_SERVER, file(""), new URL(issuer).port));
            await server.untilOutput(/listening/);
            await assertAccepted();
        },
        async afterTrust() {
            try {
                await assertAccepted();
                const { status, stdout, stderr } = await operator().quorate("rotate", "--dry-run", "--no-probe");
                const isRefused = status === 4 && stderr.includes("lacks the new key");
                assert.ok(isRefused, `the switch is not refused for the old copy:\n${stdout}${stderr}`);
            } finally {
                await publish();
            }
        },
        async afterSwitch() {
            await assertAccepted();
            assert.notEqual((await rejectedBy(first)).length, 0, "no pod has a token of the new key");
        },
        async afterFinish(output) {
            await assertAccepted();
            assert.ok(output.includes(`publish the keys at ${issuer} again`), "the plan does not say to publish again");
            await publish();
            assert.equal(copy.length, 1, "the API still lists the old key");
            await assertAccepted();
        },
        stop: () => stop(server),
    };
}

/** Every Secret keeps its data, although etcd has them below another prefix. */
export function prefixedSecrets(lab: ClusterLab): Witness {
    let before: Map<string, string>;
    async function read(): Promise<Map<string, string>> {
        const { items } = JSON.parse(await kubectlOk(lab, "get", "secrets", "--all-namespaces", "--output=json"));
        // kubeadm's Secrets for a join expire, and token Secrets get new tokens.
        const kept = items.filter(({ type, metadata }) => !/token$/.test(type) && metadata.name !== "kubeadm-certs");
        return new Map(
            kept.map(({ metadata: { namespace, name }, data }) => [`${namespace}/${name}`, JSON.stringify(data)]),
        );
    }
    async function check(): Promise<void> {
        const now = await read();
        const lost = [...before.keys()].filter((name) => !now.has(name) || now.get(name) !== before.get(name));
        assert.ok(lost.length === 0, `missing or changed: ${lost.join(", ")}`);
    }
    return {
        name: "the Secrets, with --etcd-prefix",
        async before() {
            before = await read();
            assert.notEqual(before.size, 0, "the cluster has no Secret");
            await lab.on("cp1", `grep -qaF ${OWN_FLAGS["etcd-prefix"]}/secrets/ /var/lib/etcd/member/snap/db`);
        },
        afterSwitch: check,
        afterFinish: check,
    };
}
