import assert from "node:assert/strict";
import { parse } from "yaml";
import {
    renderEndLocalBalancer,
    renderFormerProxyServer,
    renderKubeletServer,
    renderProxyServer,
} from "../../../../steps/localBalancer/localBalancerScripts";
import type { HostScript } from "../../../../steps/hostScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";
import { fakeSystemd, loaded } from "../fakeServices";
import { KILL_TIMEOUT_MS, assertSameStateAfterKills } from "../killedAtEachLine";

const config = configWith((input) => (input.endpoint.localBalancer = true));
const step = renderKubeletServer(config);
const undoStep = renderEndLocalBalancer(config);
const KUBECONFIG = "/etc/kubernetes/kubelet.conf";
const FORMER = "/var/lib/quorate/kubelet-server";
const UNIT = "kubelet.service";
const BALANCER = "/etc/systemd/system/quorate-local-balancer.service";

/** A kubeconfig in the format that client-go writes. */
const BEFORE = `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: Q0E=
    server: https://10.89.0.10:6443
  name: sample
contexts:
- context:
    cluster: sample
    user: default-auth
  name: default-context
current-context: default-context
kind: Config
users:
- name: default-auth
  user:
    client-certificate: /pki/kubelet-client-current.pem
    client-key: /pki/kubelet-client-current.pem
`;
const AFTER = BEFORE.replace("https://10.89.0.10:6443\n", "https://127.0.0.1:7443\n    tls-server-name: kubernetes\n");

describe("the step that points kubelet at its node-local load balancer", () => {
    const host = bashHost();
    const restarts = () =>
        host()
            .calls()
            .filter((call) => call === `systemctl restart ${UNIT}`).length;

    beforeEach(() => {
        fakeSystemd(host(), { [UNIT]: [KUBECONFIG] });
        host().fake("curl");
        host().fake("kubectl", "exit 1");
        host().write(KUBECONFIG, BEFORE, 0o600);
        assert.equal(host().run(`systemctl start ${UNIT}`).code, 0);
    });

    it("changes only the server, restarts kubelet, and does nothing the second time", () => {
        assert.deepEqual(host().changes(step), [FORMER, KUBECONFIG, "kubelet.service restart"]);
        assert.equal(host().read(KUBECONFIG), AFTER);
        assert.equal(host().mode(KUBECONFIG), "0600");
        assert.equal(loaded(host(), UNIT), AFTER);
        assert.deepEqual(host().changes(step), []);
        assert.equal(restarts(), 1);
    });

    it("first checks the API through that route", () => {
        host().changes(step);
        assert.match(
            host()
                .calls()
                .find((call) => call.startsWith("curl ")) ?? "",
            /--cacert \/etc\/kubernetes\/pki\/ca.crt --connect-to ::127.0.0.1:7443 https:\/\/kubernetes\/readyz$/,
        );
    });

    it("does not start a kubelet that an operator has stopped", () => {
        host().run(`systemctl stop ${UNIT}`);
        host().changes(step);
        assert.equal(host().read(KUBECONFIG), AFTER);
        assert.equal(restarts(), 0);
    });

    it("keeps no copy of the kubeconfig, which may contain a key", () => {
        host().changes(step);
        const copies = [...host().tree()].filter(([path, text]) => path !== KUBECONFIG && text.includes("Q0E="));
        assert.deepEqual(
            copies.map(([path]) => path),
            ["/services/kubelet.service.loaded"],
        );
    });

    it("reaches the same end state when it is killed at any line @simulation", () => {
        assertSameStateAfterKills(host(), step);
    }).timeout(KILL_TIMEOUT_MS);

    describe("and the step that undoes it", () => {
        beforeEach(() => {
            host().fake("ss");
            host().write(BALANCER, "");
            host().changes(step);
        });

        it("restores kubelet's previous server, and then stops the load balancer", () => {
            host().changes(undoStep);
            assert.equal(host().read(KUBECONFIG), BEFORE);
            assert.equal(loaded(host(), UNIT), BEFORE);
            const calls = host().calls();
            const ended = calls.indexOf("systemctl disable --quiet --now quorate-local-balancer.service");
            assert.ok(ended > calls.lastIndexOf(`systemctl restart ${UNIT}`), calls.join("\n"));
            assert.deepEqual([host().exists(BALANCER), host().exists(FORMER)], [false, false]);
            assert.match(calls.join("\n"), /--connect-to ::10\.89\.0\.10:6443 https:\/\/10\.89\.0\.10\/readyz/);
            assert.deepEqual(host().changes(undoStep), []);
        });

        it("keeps the load balancer while it is still in use", () => {
            host().fake(
                "ss",
                `[ -e "${host().at("/asked")}" ] || { touch "${host().at("/asked")}"; echo kube-proxy; }`,
            );
            host().changes(undoStep);
            const call = host()
                .calls()
                .filter((call) => call === "ss -Htnp state established dst 127.0.0.1:7443");
            assert.equal(call.length, 2);
        });

        it("does nothing to a kubelet that was never changed", () => {
            host().run(`rm ${FORMER}`);
            host().write(KUBECONFIG, BEFORE, 0o600);
            assert.deepEqual(host().changes(undoStep), ["quorate-local-balancer.service ended"]);
            assert.equal(restarts(), 1);
        });

        it("reaches the same end state when it is killed at any line @simulation", () => {
            assertSameStateAfterKills(host(), undoStep);
        }).timeout(KILL_TIMEOUT_MS);
    });
});

describe("kube-proxy's server", () => {
    const ca = { "certificate-authority": "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt" };
    function configuredServer({ files }: HostScript): object | undefined {
        const [text = ""] = files?.[0]?.content.split(/^---$/m).filter((part) => part.includes("ConfigMap")) ?? [];
        const { data } = parse(text) as { data: Record<string, string> };
        return (parse(data["kubeconfig.conf"] ?? "") as { clusters: { cluster: object }[] }).clusters[0]?.cluster;
    }

    it("is the node-local load balancer, under a name in the API servers' certificates", () => {
        const server = { server: "https://127.0.0.1:7443", "tls-server-name": "kubernetes" };
        assert.deepEqual(configuredServer(renderProxyServer(config)), { ...ca, ...server });
    });

    it("is the endpoint once node-local load balancers are disabled", () => {
        assert.deepEqual(configuredServer(renderFormerProxyServer(config)), {
            ...ca,
            server: "https://10.89.0.10:6443",
        });
    });
});
