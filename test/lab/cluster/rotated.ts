import assert from "node:assert/strict";
import { findHost } from "../../../lab/topology";
import type { ClusterLab } from "../clusterLab";
import { API, APPLICATION, whileProbing } from "../probing";
import { kubectlOk } from "./pods";
import type { RotationSite } from "./rotationSites";
import type { Witness } from "./rotationWitnesses";
import { bootIds } from "./traces";

/** On cp1: a copy of /etc/kubernetes from before the rotation, as a thief would have it. */
const OLD = "/root/before";
const CURRENT = "/etc/kubernetes";
const pair = (directory: string, name: string) =>
    `--cert ${directory}/pki/${name}.crt --key ${directory}/pki/${name}.key`;

const COPY_CREDENTIALS = `set -e; umask 077; rm -rf ${OLD}; cp -a ${CURRENT} ${OLD}; cd ${OLD}
for part in certificate key; do sed -n "s/^ *client-$part-data: //p" admin.conf | base64 -d; done >admin.pem
kubectl --kubeconfig admin.conf create token default --duration 12h | sed 's/^/Authorization: Bearer /' >token`;

const STORED_KEYS = "grep -aoE 'k8s:enc:[a-z]+:v1:[a-z0-9-]+:' /var/lib/etcd/member/snap/db | cut -d: -f5 | sort -u";

/** Runs `work` at its first call, so that each case also runs alone. */
function once<T>(work: () => Promise<T>): () => Promise<T> {
    let result: Promise<T> | undefined;
    return () => (result ??= work());
}

/**
 * Test cases for `quorate rotate`. Each includes the steps of those before it that it needs.
 * @param witnesses their failures are asserted at the end of a case, and do not keep the rotation from continuing
 */
export function rotationCases(
    lab: ClusterLab,
    hosts: readonly string[],
    siteOf: () => RotationSite,
    witnesses: readonly Witness[],
): void {
    const controlPlanes = hosts.filter((name) => name.startsWith("cp"));
    const nodes = hosts.filter((name) => /^(cp|w)/.test(name));
    const members = hosts.includes("e1") ? hosts.filter((name) => name.startsWith("e")) : controlPlanes;

    async function quorate(...words: string[]): Promise<string> {
        const { status, stdout, stderr } = await siteOf().cli.quorate(...words);
        assert.equal(status, 0, stderr + stdout);
        return stdout + stderr;
    }

    const failures = { switch: [], finish: [] };
    async function observe(hook: Exclude<keyof Witness, "name" | "stop">, output = ""): Promise<void> {
        for (const witness of witnesses)
            await witness[hook]?.(output).catch((error: Error) => {
                const failure = `${witness.name}, ${hook}: ${error.message}`;
                console.log(`      FAILED: ${failure}`);
                failures[hook === "afterFinish" ? "finish" : "switch"].push(failure);
            });
    }
    after(() => Promise.all(witnesses.map(async (witness) => witness.stop?.())));

    /** One prober spans all runs of the command, and the time between them. */
    async function rotateUnderLoad(name: string, ...options: string[]): Promise<string> {
        let output = "";
        const rotate = () => quorate("rotate", ...options, "--yes", "--no-probe");
        const work = async () => {
            output = await rotate();
            if (output.includes("does not yet; publish")) {
                await observe("afterTrust", output);
                output += await rotate();
            }
        };
        const { targets } = await whileProbing(siteOf().cli, name, work, [...APPLICATION, ...API]);
        await observe(name === "finish" ? "afterFinish" : "afterSwitch", output);
        assert.deepEqual(
            targets.filter(({ counted, failed }) => counted && failed > 0),
            [],
        );
        assert.doesNotMatch(output, /PRIVATE KEY/);
        return output;
    }

    /** The HTTP status of a request from a host; 000 if TLS fails. */
    const statusOf = (host: string, port: number, path: string, options: string, from = "cp1") =>
        lab.on(
            from,
            `curl --silent --max-time 20 --output /dev/null --write-out '%{http_code}' ${options} https://${findHost(host).address}:${port}${path} || true`,
        );

    /** The status that each old credential gets from each server. API clients trust only the old CA. */
    async function oldCredentials(
        servers = controlPlanes,
        kubelets = nodes,
        etcd = members,
    ): Promise<Record<string, string>> {
        const clients = {
            kubeconfig: `--cert ${OLD}/admin.pem`,
            token: `--header @${OLD}/token`,
            "front proxy": `${pair(OLD, "front-proxy-client")} --header 'X-Remote-User: anybody'`,
        };
        const found: Record<string, string> = {};
        for (const host of servers)
            for (const [name, options] of Object.entries(clients))
                found[`API ${host} ${name}`] = await statusOf(
                    host,
                    6443,
                    "/api",
                    `--cacert ${OLD}/pki/ca.crt ${options}`,
                );
        for (const host of kubelets)
            found[`kubelet ${host}`] = await statusOf(
                host,
                10250,
                "/healthz",
                `--insecure ${pair(OLD, "apiserver-kubelet-client")}`,
            );
        for (const host of etcd)
            found[`etcd ${host}`] = await statusOf(
                host,
                2379,
                "/version",
                `--insecure ${pair(OLD, "apiserver-etcd-client")}`,
            );
        return found;
    }

    async function assertOldAccepted(): Promise<void> {
        assert.deepEqual(
            Object.entries(await oldCredentials()).filter(([, status]) => status !== "200"),
            [],
        );
    }

    async function assertOldRejected(servers = controlPlanes, kubelets = nodes, etcd = members): Promise<void> {
        const found = Object.entries(await oldCredentials(servers, kubelets, etcd));
        assert.deepEqual(
            found.filter(([what, status]) => status !== (what.startsWith("etcd") ? "000" : "401")),
            [],
        );
        // The same requests succeed with the current keys.
        for (const host of etcd)
            assert.equal(
                await statusOf(host, 2379, "/version", `--insecure ${pair(CURRENT, "apiserver-etcd-client")}`),
                "200",
            );
        for (const host of kubelets)
            assert.equal(
                await kubectlOk(lab, "get", "--raw", `/api/v1/nodes/${siteOf().nodeOf(host)}/proxy/healthz`),
                "ok",
            );
        const published = await kubectlOk(
            lab,
            "-n",
            "kube-system",
            "get",
            "configmap",
            "extension-apiserver-authentication",
            "-o",
            "jsonpath={.data}",
        );
        assert.equal(published.split("BEGIN CERTIFICATE").length - 1, 2);
    }

    /** As a pod that has read its CA once, and its token again. */
    async function assertServesOldPod(host: string): Promise<void> {
        const token = `--header "Authorization: Bearer $(cat $(ls -tr /var/lib/kubelet/pods/*/volumes/*projected/kube-api-access-*/token | head -n 1))"`;
        const status = await statusOf(host, 6443, "/api", `--cacert /root/old-ca.crt ${token}`, "w1");
        assert.equal(
            status,
            "200",
            `${host} responds with ${status} to a pod with the old CA; 000 means that TLS failed`,
        );
    }

    const containers = () =>
        kubectlOk(
            lab,
            "get",
            "pods",
            "-o",
            'jsonpath={range .items[*]}{.metadata.name} {.status.containerStatuses[*].containerID}{"\\n"}{end}',
        );

    const prepared = once(async () => {
        await siteOf().enableSnapshots();
        await siteOf().awaitHealthy();
        const secret = `rotation-${Date.now()}`;
        await kubectlOk(lab, "create", "secret", "generic", secret, "--from-literal=key=kept");
        const { status, stdout, stderr } = await siteOf().cli.quorate("snapshot", "create");
        assert.equal(status, 0, stderr);
        await lab.on("cp1", COPY_CREDENTIALS);
        await lab.on("w1", `cp ${CURRENT}/pki/ca.crt /root/old-ca.crt`);
        await assertOldAccepted();
        await observe("before");
        const keys = await lab.on(members[0]!, STORED_KEYS);
        return {
            secret,
            snapshot: stdout.trim(),
            keys,
            containers: await containers(),
            boots: await bootIds(lab, [...hosts]),
        };
    });
    const switched = once(async () => (await prepared(), rotateUnderLoad("switch")));
    const finished = once(async () => {
        await siteOf().fetchKeys(await switched());
        const url = `https://${findHost("cp2").address}:6443/api/v1/namespaces?watch=1&timeoutSeconds=7200`;
        await lab.on(
            "cp1",
            `systemd-run --collect --unit old-watch curl --silent --fail --no-buffer --output ${OLD}/watch --cacert ${OLD}/pki/ca.crt --cert ${OLD}/admin.pem '${url}'`,
        );
        await lab.on(
            "cp1",
            `timeout 60 sh -c 'until grep -qs ADDED ${OLD}/watch; do sleep 1; done' && systemctl is-active old-watch`,
        );
        await rotateUnderLoad("finish", "--finish");
        await siteOf().afterFinish();
    });
    const valueOf = async (secret: string) =>
        Buffer.from(await kubectlOk(lab, "get", "secret", secret, "-o", "jsonpath={.data.key}"), "base64").toString();

    it("switch: fails no request, the old keys keep working, and --finish waits for the new kubeconfig", async () => {
        await switched();
        await assertOldAccepted();
        assert.match(await quorate("status"), /rotation \S+ is not finished: the old keys still work/);
        const early = await siteOf().cli.quorate("rotate", "--finish", "--yes");
        assert.equal(early.status, 4, early.stderr);
        assert.match(early.stderr, /given the old CA/);
        assert.deepEqual(failures.switch, []);
    });

    it("finish: fails no request, restarts no application pod, and every old credential is rejected", async () => {
        const before = await prepared();
        await finished();
        assert.equal(await containers(), before.containers);
        assert.deepEqual(await bootIds(lab, [...hosts]), before.boots);
        await assertOldRejected();
        assert.equal(await lab.on("cp1", "systemctl is-active old-watch || true"), "inactive");
        assert.equal(await valueOf(before.secret), "kept");
        for (const host of members) {
            const keys = await lab.on(host, STORED_KEYS);
            assert.match(keys, /^quorate-\S+$/);
            assert.notEqual(keys, before.keys);
        }
        for (const host of controlPlanes) await assertServesOldPod(host);
        for (const host of hosts) await lab.on(host, "test ! -e /var/lib/quorate/rotation");
        await siteOf().awaitHealthy();
        assert.doesNotMatch(await quorate("status"), /is not finished/);
        assert.deepEqual(failures.finish, []);
    });

    it("restore: a snapshot from before is restored, and the old credentials stay rejected", async () => {
        const { secret, snapshot } = await prepared();
        await finished();
        await kubectlOk(lab, "delete", "secret", secret);
        await siteOf().restore(snapshot);
        await siteOf().awaitHealthy();
        assert.equal(await valueOf(secret), "kept");
        await assertOldRejected();
        await kubectlOk(lab, "rollout", "restart", "deployments");
        await kubectlOk(lab, "rollout", "status", "deployments", "--timeout=300s");
    });

    it("join: hosts that join later reject the old credentials, and serve pods with the old CA", async () => {
        await finished();
        await siteOf().withNewHosts(async (controlPlane, ...workers) => {
            await assertServesOldPod(controlPlane);
            const etcd = members.includes("cp2") ? [controlPlane] : [];
            await assertOldRejected([controlPlane], [...workers, controlPlane], etcd);
        });
    });
}
