import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { labNetwork } from "../../../lab/topology";
import { BackgroundProcess } from "../cluster/backgroundProcess";
import { kubectlOk } from "../cluster/pods";
import { renewalCases } from "../cluster/renewed";
import { personalKubeconfigCases } from "../cluster/users";
import { RATE } from "../probing";
import { profileCluster } from "../profileCluster";

describe("a cluster behind Pound", function () {
    this.timeout(40 * 60_000);
    const lab = profileCluster("pound");

    /** A service account with all permissions, and no client certificate. */
    async function byToken(): Promise<readonly string[]> {
        const binding = [
            "clusterrolebinding",
            "by-token",
            "--clusterrole=cluster-admin",
            "--serviceaccount=default:default",
        ];
        await lab.kubectl("create", ...binding);
        const token = await kubectlOk(lab, "create", "token", "default");
        const ca = path.join(lab.state, "ca.crt");
        writeFileSync(ca, await lab.on("cp1", "cat /etc/kubernetes/pki/ca.crt"));
        const server = ["--server", `https://${labNetwork.virtualAddress}:6443`, "--certificate-authority", ca];
        return ["--kubeconfig", "/dev/null", ...server, "--token", token.trim()];
    }

    describe("in operation", () => {
        it("authenticates users by certificate and by token, and ignores identity headers from clients", async () => {
            assert.match(await kubectlOk(lab, "auth", "whoami"), /kubeadm:cluster-admins/);
            assert.match(
                await kubectlOk(lab, ...(await byToken()), "auth", "whoami"),
                /serviceaccount:default:default/,
            );
            const forged = ["-H", "X-Remote-User: admin", "-H", "X-Remote-Group: system:masters"];
            const { stdout } = await lab.program(
                "curl",
                "-sk",
                ...forged,
                `https://${labNetwork.virtualAddress}:6443/api/v1/nodes`,
            );
            assert.match(stdout, /"code": 401/);
        });

        it("forwards all kubectl operations, with a certificate and with a token", async () => {
            for (const who of [[], await byToken()]) {
                const kubectl = (...args: readonly string[]) => kubectlOk(lab, ...who, ...args);
                const watch = startKubectl(...who, "get", "configmaps", "--watch", "--output=name");
                await watch.untilOutput(/kube-root-ca/);
                await kubectl("apply", "--filename", manifest());
                await kubectl("patch", "configmap", "passed", "--patch", '{"data":{"word":"new"}}');
                await watch.untilOutput(/(configmap\/passed\n){2}/);
                await kubectl("delete", "configmap", "passed");
                assert.match(await kubectl("exec", "deployment/web", "--", "/agnhost", "--version"), /version/);
            }
        });

        it("supports port forwarding and streamed logs, with a certificate and with a token", async () => {
            const [pod = ""] = /^pod\/web-.*$/m.exec(await kubectlOk(lab, "get", "pods", "--output=name")) ?? [];
            for (const [word, who] of Object.entries({ certificate: [], token: await byToken() })) {
                const logs = startKubectl(...who, "logs", "--follow", pod);
                await logs.untilOutput(/./);
                const [, port] = await startKubectl(...who, "port-forward", pod, ":8080").untilOutput(
                    /127\.0\.0\.1:(\d+) ->/,
                );
                const { stdout } = await lab.program("curl", "-s", `http://127.0.0.1:${port}/echo?msg=${word}`);
                assert.equal(stdout, word);
                await logs.untilOutput(new RegExp(`echo.*${word}`));
            }
        });

        personalKubeconfigCases(lab);
        renewalCases(lab, RATE.full);

        const running: BackgroundProcess[] = [];
        after(() => running.forEach((program) => program.signal("SIGTERM")));

        /** Starts a long-running `kubectl` command, which is stopped after the tests. */
        function startKubectl(...args: readonly string[]): BackgroundProcess {
            const program = new BackgroundProcess(lab.startProgram("kubectl", ...args));
            running.push(program);
            return program;
        }

        function manifest(): string {
            const file = path.join(lab.state, "passed.json");
            const configMap = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "passed" } };
            writeFileSync(file, JSON.stringify(configMap));
            return file;
        }
    });
});
