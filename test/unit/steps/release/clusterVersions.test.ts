import assert from "node:assert/strict";
import { renderMember } from "../../../../steps/controlPlane/controlPlaneScripts";
import { renderClusterConfig } from "../../../../steps/controlPlane/kubeadmConfig";
import { renderWorkerJoin } from "../../../../steps/workers/joinScript";
import { populatedPools } from "../../../../steps/workers/pools";
import { type BashHost, bashHost } from "../bashHost";
import { fakeCluster } from "../fakeCluster";
import { snapshotFunctions } from "../snapshot/program";
import { ACTIVE, configOf, NEW, OLD, releaseFile, STAGED, type Versions, withoutSync } from "./releaseHost";

const config = configOf(NEW);
const cp1 = config.hosts.find(({ name }) => name === "cp1")!;
const clusterYaml = (versions: Versions) => renderClusterConfig(configOf(versions), cp1);

/** The ConfigMap kubeadm-config has these versions. */
function recordInCluster(host: BashHost, versions: Versions): void {
    host.write("/cluster/configuration", clusterYaml(versions));
    host.fake("kubectl", `[[ $* != *"get configmap kubeadm-config"* ]] || cat "${host.at("/cluster/configuration")}"`);
}

describe("a join", () => {
    const host = bashHost();
    const [{ pool, hosts }] = populatedPools(config) as [ReturnType<typeof populatedPools>[number]];
    const join = (recorded: Versions) => {
        withoutSync(host());
        host().fake("curl", "printf '\\n404'");
        host().fake("kubeadm");
        recordInCluster(host(), recorded);
        host().write(ACTIVE, releaseFile(NEW));
        return host().step(
            renderWorkerJoin(config, hosts[0]!, pool),
            "token abcdef.0123456789abcdef\nauthority Y2E=\n",
        );
    };
    const hasJoined = () => /^kubeadm join/m.test(host().read("/calls"));

    it("is refused while the cluster runs other versions than the declared ones", () => {
        assert.match(join(OLD).stderr, /the cluster runs kubernetes=1\.35\.8 and etcd=3\.6\.9, .*run quorate upgrade/);
        assert.equal(hasJoined(), false);
    });

    it("proceeds with the cluster's versions", () => {
        const { code, stderr } = join(NEW);
        assert.equal(code, 0, stderr);
        assert.ok(hasJoined());
    });
});

describe("changed settings of a control plane that was upgraded before the others", () => {
    const host = bashHost();

    // A change of only CoreDNS removes the staged release from a host that has activated it.
    for (const isStaged of [true, false])
        it(`are uploaded with the cluster's versions, ${isStaged ? "with" : "without"} a staged release`, () => {
            withoutSync(host());
            fakeCluster(host(), { members: [{ name: "cp1", address: cp1.address }] });
            recordInCluster(host(), OLD);
            host().fake("kubeadm", `[ "$3" != upload-config ] || cp "\${!#}" "${host().at("/cluster/uploaded")}"`);
            for (const name of ["member", "formed"]) host().write(`/etc/kubernetes/quorate/${name}`, "");
            for (const pod of ["apiserver", "controller-manager", "scheduler"])
                host().write(`/etc/kubernetes/manifests/kube-${pod}.yaml`, "");
            host().write("/etc/kubernetes/quorate/cluster.yaml", `${clusterYaml(NEW)}# changed\n`);
            host().write(ACTIVE, releaseFile(NEW));
            if (isStaged) host().write(`${STAGED}/release`, releaseFile(NEW));
            host().changes(renderMember(config, cp1));
            assert.equal(host().read("/cluster/uploaded"), `${clusterYaml(OLD)}# changed\n`);
        });
});

describe("a snapshot's manifest", () => {
    const host = bashHost();
    const versions = () => {
        const taken =
            "name=$series-20260101T000000Z staging=/var/staging described={} database_sha256=0a sha256=0b label=";
        const { stdout, stderr } = host().run(snapshotFunctions(`${taken}; stat() { echo 7; }; manifest`));
        assert.equal(stderr, "");
        const { kubernetes, etcd } = JSON.parse(stdout) as Record<string, string>;
        return [kubernetes, etcd];
    };

    it("has the versions that the host runs, and the declared ones before the host has recorded any", () => {
        assert.deepEqual(versions(), ["v1.36.3", "3.6.10"]);
        host().write(ACTIVE, releaseFile(OLD));
        assert.deepEqual(versions(), ["v1.35.8", "3.6.9"]);
    });
});
