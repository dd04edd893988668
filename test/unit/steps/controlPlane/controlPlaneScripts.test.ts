import assert from "node:assert/strict";
import { type ClusterConfig, type ClusterConfigInput, hostsWithRole } from "../../../../model/clusterConfig";
import {
    renderFinalize,
    renderBootstrap,
    renderInitialise,
    renderMember,
    renderPki,
} from "../../../../steps/controlPlane/controlPlaneScripts";
import { OTHER_HOST_KEY, configWith, hostInput } from "../../model/sampleConfig";

const firstControlPlane = (config: ClusterConfig) => {
    const [host] = hostsWithRole(config, "control-plane");
    assert.ok(host);
    return host;
};
const bootstrapStep = (change?: (input: ClusterConfigInput) => void) => {
    const config = configWith(change);
    return renderBootstrap(config, firstControlPlane(config));
};
const memberStep = (change?: (input: ClusterConfigInput) => void) => {
    const config = configWith(change);
    return renderMember(config, firstControlPlane(config));
};
const settingsHash = (change?: (input: ClusterConfigInput) => void) => memberStep(change).settings?.["configuration"];

/** Every phase that `kubeadm init` 1.34 to 1.36 knows, at its top level. */
const PHASES = [
    ...["preflight", "certs", "kubeconfig", "etcd", "control-plane", "kubelet-start", "wait-control-plane"],
    ...["upload-config", "upload-certs", "mark-control-plane", "bootstrap-token", "kubelet-finalize", "addon"],
    "show-join-command",
];

describe("the steps of a control plane", () => {
    it("together run every phase of kubeadm that is not replaced, and none twice", () => {
        const config = configWith();
        const phaseList = (settings: unknown) => String(settings).split(",");
        const host = PHASES.filter((phase) => !phaseList(bootstrapStep().settings?.["skipped_phases"]).includes(phase));
        const { settings } = renderInitialise(config, firstControlPlane(config));
        const once = PHASES.filter((phase) => !phaseList(settings?.["skipped_phases"]).includes(phase));
        assert.deepEqual(host, ["certs", "kubeconfig", "etcd", "kubelet-start"]);
        assert.deepEqual(once, ["upload-config", "bootstrap-token", "addon"]);
        assert.ok(phaseList(settings?.["skipped_phases"]).includes("addon/coredns"));
    });

    it("record all initial members by name and peer address", () => {
        const config = configWith();
        assert.equal(
            renderPki(config, firstControlPlane(config)).settings?.["members"],
            "cp1=https://10.89.0.21:2380,cp2=https://10.89.0.22:2380,cp3=https://10.89.0.23:2380",
        );
    });

    it("print the identity again if a control plane is a different machine now", () => {
        const config = configWith();
        const reinstalled = configWith((input) => {
            const cp2 = input.hosts.find(({ name }) => name === "cp2");
            assert.ok(cp2);
            cp2.hostKey = OTHER_HOST_KEY;
        });
        assert.notDeepEqual(
            renderPki(config, firstControlPlane(config)),
            renderPki(reinstalled, firstControlPlane(reinstalled)),
        );
    });

    it("do not change with the workers, except the steps that concern them", () => {
        const addWorker = (input: ClusterConfigInput) => void input.hosts.push(hostInput("worker", "w4", 34));
        const [config, after] = [configWith(), configWith(addWorker)];
        assert.deepEqual(renderPki(config, firstControlPlane(config)), renderPki(after, firstControlPlane(after)));
        assert.deepEqual(memberStep(), memberStep(addWorker));
    });

    it("know all control planes that are configured", () => {
        assert.deepEqual(memberStep().settings?.["control_planes"], ["cp1", "cp2", "cp3"]);
        assert.deepEqual(memberStep().settings?.["addresses"], ["10.89.0.21", "10.89.0.22", "10.89.0.23"]);
    });

    it("apply settings again when they changed, and only then", () => {
        assert.equal(settingsHash(), settingsHash());
        assert.match(String(settingsHash()), /^[0-9a-f]{16}$/);
        assert.notEqual(
            settingsHash(),
            settingsHash((input) => (input.apiServer = { shutdownDelay: "20s" })),
        );
        assert.notEqual(
            settingsHash(),
            settingsHash((input) => (input.leaderElection = { leaseDuration: "20s" })),
        );
        assert.equal(
            settingsHash(),
            settingsHash((input) => input.hosts.push(hostInput("worker", "w4", 34))),
        );
    });

    it("print their own output if they are secret", () => {
        const config = configWith();
        assert.equal(renderPki(config, firstControlPlane(config)).output, "own");
        assert.equal(renderInitialise(config, firstControlPlane(config)).output, "own");
        assert.equal(renderBootstrap(config, firstControlPlane(config)).output, undefined);
        assert.equal(renderFinalize(configWith()).output, undefined);
    });

    it("write no file that others may read", () => {
        const config = configWith();
        const host = firstControlPlane(config);
        for (const step of [renderPki(config, host), bootstrapStep(), memberStep(), renderInitialise(config, host)]) {
            for (const file of step.files ?? []) assert.equal(file.mode, "0600", file.path);
        }
    });
});
