import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import path from "node:path";
import { ORDINARY } from "../../../lab/cluster/ordinaryApplication";
import { GETS_AND_POSTS } from "../../../lab/cluster/quorate";
import { labCaPath } from "../../../lab/cluster/tls";
import { findHost, labNetwork } from "../../../lab/topology";
import { BackgroundProcess } from "../cluster/backgroundProcess";
import { overBudgetCases } from "../cluster/overBudget";
import { assertNoLeftovers } from "../cluster/traces";
import { newestRun } from "../cluster/runFolders";
import { applyObjects, kubectlOk } from "../cluster/pods";
import { type ClusterLab, describeProfile, suiteCluster, untilPrinted } from "../clusterLab";
import { closeGaps } from "../existing/hosts";
import { Operator } from "../existing/operator";
import { ensureTraefikImage, traefikObjects } from "../existing/traefik";
import { PATIENT_RUN, ROUTE } from "../probing";
import { APPLICATIONS, ensureTrafficImage, installApplications, startClients, TRAFFIC } from "../traffic/applications";
import { ensureVegeta, startPosts } from "../vegeta";

const VIP = labNetwork.virtualAddress;
/** POSTs a second. At 100 ms each, a busy connection has no pause of more than 50 ms. */
const PACE = { calm: 1, busy: 20 };

describeProfile("default", 20 * 60_000, () => {
    const software = suiteSoftware();
    const lab = suiteCluster();
    const workers = ["w1", "w2", "w3"];

    before(() => installApplications(lab, workers, software.image));

    rebootCases(lab, software, { workers, port: 443, owner: () => lab });

    describe("a run over its error budget", () => overBudgetCases(lab));

    for (const command of ["abort", "resume"])
        describe(`quorate ${command} after SIGKILL`, () => {
            /** Kills a reboot of the host as soon as a command prints something that matches. */
            async function interrupt(host: string, observe, pattern: RegExp): Promise<void> {
                const run = new BackgroundProcess(lab.startQuorate("reboot", host, "--no-probe", ...ROUTE));
                try {
                    await untilPrinted(`the step (${pattern})`, 180_000, observe, pattern);
                } finally {
                    run.signal("SIGKILL");
                    await run.ended;
                }
                const { status, stderr } = await lab.quorate(command, "--no-probe");
                assert.equal(status, 0, run.output + stderr);
                await assertNoLeftovers(lab);
            }

            it("leaves no pod marked unready", async () => {
                const ready = '--output=jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}';
                const pods = () => lab.kubectl("-n", TRAFFIC, "get", "pods", "--selector=app=daemon", ready);
                await interrupt("w3", pods, /False/);
                assert.equal((await pods()).stdout, "True True True");
            });

            it("leaves no forwarding rule, and fails no request", async () => {
                const owner = (await lab.on("lb1", "ip -o address")).includes(VIP) ? "lb1" : "lb2";
                const closing = () => lab.login("root", owner, "systemctl list-units 'quorate-end-connections*'");
                const stop = startPosts(lab, software.vegeta, { url: workUrl(443), rate: PACE.calm, http2: false });
                let seen;
                await interrupt(owner, closing, /running/).finally(async () => (seen = await stop()));
                assert.deepEqual(seen.errors, []);
            });
        });
});

describeProfile("kubeadm", 20 * 60_000, () => {
    const software = suiteSoftware();
    const [PORT, NODE_PORT] = [8443, 30443];
    let traefikImage: string;
    before(async () => (traefikImage = await ensureTraefikImage()));
    const lab = suiteCluster("--profile", "kubeadm");
    const workers = ["w1", "w2"];
    let operator: Operator;

    async function installTraefik(...flags: string[]): Promise<void> {
        await applyObjects(lab, traefikObjects(TRAFFIC, NODE_PORT, ["--entryPoints.web.http.tls=true", ...flags]));
        await kubectlOk(lab, "-n", TRAFFIC, "rollout", "status", "deployment/traefik", "--timeout=180s");
    }

    before(async () => {
        const servers = workers.map((name) => `    server ${name} ${findHost(name).address}:${NODE_PORT} check`);
        const section = [`listen traefik`, `    bind *:${PORT}`, "    mode tcp", ...servers].join("\n");
        const add = `printf '\\n%s\\n' '${section}' >>/etc/haproxy/haproxy.cfg; systemctl reload haproxy`;
        await installApplications(lab, workers, software.image);
        await Promise.all(workers.map((host) => lab.importImage(host, traefikImage)));
        await installTraefik();
        for (const host of ["lb1", "lb2"])
            await lab.on(host, `grep -q traefik /etc/haproxy/haproxy.cfg || { ${add}; }`);
        operator = new Operator(lab);
        await closeGaps(operator);
    });
    after(() => operator?.remove());

    it("reports busy TLS connections in the plan, and Traefik accepts the advised setting", async () => {
        const stop = startPosts(lab, software.vegeta, { url: workUrl(PORT), rate: PACE.busy, http2: true });
        const gap = new RegExp(`port ${PORT} has 1 busy connection older than 30s[^]*?Traefik: \`([^\`]+)\``);
        const plan = async () => {
            const result = await operator.quorate("reboot", "--dry-run");
            return { ...result, stdout: result.stdout + result.stderr };
        };
        const { stdout } = await untilPrinted("the plan to report it", 120_000, plan, gap).finally(stop);
        await installTraefik(gap.exec(stdout)[1].replace("NAME", "web"));
        await operator.awaitHealthy();
    });

    // HAProxy itself terminates TLS on port 443.
    const terminated = ["--probe-ingress", `https://${VIP}/hostname`, "--probe-ingress-host", ORDINARY.host];
    rebootCases(lab, software, { workers, port: PORT, owner: () => operator, options: terminated });
});

function workUrl(port: number, host = APPLICATIONS.plain): string {
    return `https://${host}:${port}/work`;
}

/** Builds before the lab exists, whose network reaches nothing else. */
function suiteSoftware() {
    const software = { image: "", vegeta: "" };
    before(async () => Object.assign(software, { image: await ensureTrafficImage(), vegeta: await ensureVegeta() }));
    return software;
}

/** One reboot of all hosts, and a case for each kind of client. */
function rebootCases(lab: ClusterLab, software, { workers, port, owner, options = [] }): void {
    describe("a reboot of all hosts over HTTPS", () => {
        let run, targets, vegeta, inside;
        const targetsWithPrefix = (prefix) => targets.filter(({ name }) => name.startsWith(`${prefix}/`));
        const assertNoFailure = (prefix) => {
            const found = targetsWithPrefix(prefix).map(({ name, protocol, sent, failed }) => ({
                name,
                protocol,
                sent,
                failed,
            }));
            assert.deepEqual([...new Set(found.map(({ protocol }) => protocol))].sort(), ["HTTP/1.1", "HTTP/2"]);
            assert.deepEqual(
                found.filter(({ sent, failed }) => failed > 0 || sent < 100),
                [],
            );
        };

        before(async () => {
            const routes = [
                ...Object.values(APPLICATIONS).map((host) => [`https://${VIP}:${port}/work`, host]),
                [`wss://${VIP}:${port}/ws`, APPLICATIONS.plain],
            ].flatMap(([url, host]) => ["--probe-ingress", url, "--probe-ingress-host", host]);
            const answer = (host) =>
                lab.program("curl", "-sS", "--cacert", labCaPath(), "--connect-to", `::${VIP}:`, workUrl(port, host));
            for (const host of Object.values(APPLICATIONS))
                await untilPrinted(host, 60_000, () => answer(host), /^done$/);
            const stopClients = await startClients(lab, workers);
            const attacks = Object.entries(PACE).flatMap(([pace, rate]) =>
                [false, true].map((http2) => ({
                    name: `${pace} ${http2 ? "HTTP/2" : "HTTP/1.1"}`,
                    stop: startPosts(lab, software.vegeta, { url: workUrl(port), rate, http2 }),
                })),
            );
            const probe = [
                ...routes,
                ...options,
                "--probe-ca-file",
                labCaPath(),
                "--probe-rate",
                "48",
                ...GETS_AND_POSTS,
            ];
            // With a budget that no failure exceeds, so that every host reboots and every case has its figure.
            run = await owner().quorate(
                "reboot",
                ...ROUTE,
                ...probe,
                ...PATIENT_RUN,
                "--budget-failed",
                "100000",
                "--budget-outage",
                "10m",
            );
            vegeta = await Promise.all(attacks.map(async ({ name, stop }) => ({ name, ...(await stop()) })));
            inside = await stopClients();
            ({ targets } = JSON.parse(readFileSync(path.join(newestRun(owner()), "availability/report.json"), "utf8")));
            for (const { name, sent, failed, sessions } of [...targets, ...vegeta])
                console.log(`        ${name}: ${failed} of ${sent} failed ${sessions ? JSON.stringify(sessions) : ""}`);
            for (const [kind, { sent, failed }] of Object.entries(inside))
                console.log(`        from a pod, ${kind}: ${failed.length} of ${sent} failed`);
        });

        it("finishes, and fails no request to the API or any application", () => {
            assert.equal(run.status, 0, run.stderr + run.stdout);
            assert.deepEqual(
                targets.filter(({ counted, failed }) => counted && failed > 0).map(({ name }) => name),
                [],
                run.stderr + run.stdout,
            );
        });
        it("fails no GET or POST to a Deployment without a hook or PDB", () => assertNoFailure("ingress"));
        it("fails none to a DaemonSet", () => assertNoFailure("ingress-2"));
        it("fails none to a Deployment whose hook fails", () => assertNoFailure("ingress-3"));
        it("fails none of vegeta's POSTs, on mostly idle and on busy connections", () => {
            assert.deepEqual(
                vegeta.filter(({ sent, failed }) => failed > 0 || sent < 100),
                [],
            );
        });
        it("lets 20 WebSockets reconnect at the first attempt", () => {
            const [{ sent, failed, sessions }] = targetsWithPrefix("ingress-4");
            assert.deepEqual([sessions.held, failed], [20, 0]);
            assert.ok(sent >= 40, `only ${sent} connections, so not every session has reconnected`);
        });
        it("fails no DNS lookup or new connection of a pod", () => {
            for (const kind of ["dns", "dns-one-socket", "new"]) {
                assert.deepEqual(inside[kind].failed, []);
                assert.ok(inside[kind].sent > 1000, kind);
            }
        });
    });
}
