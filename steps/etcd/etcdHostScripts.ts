import path from "node:path";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { etcdSettingsHash } from "../controlPlane/componentArgs";
import { extraFiles } from "../controlPlane/componentFiles";
import { identityScript, membershipSettings } from "../controlPlane/controlPlaneScripts";
import { type HostScript, loadScript } from "../hostScript";
import { MAKE_ETCD_CERTIFICATES, etcdConfigFile } from "../controlPlane/etcdCertificates";
import { ETCD_INITIAL_CLUSTER_FILE, etcdUnitFile } from "./etcdUnit";

const own = (name: string) => loadScript(__dirname, name);
/** External etcd shares its membership scripts with stacked etcd. */
const shared = (name: string) => loadScript(path.join(__dirname, "../controlPlane"), name);

/**
 * The step that installs an etcd host's part of the PKI. Its text is always the same; the PKI comes on standard input.
 */
export function renderEtcdIdentity(): HostScript {
    return { step: "etcd-identity", body: identityScript("pki/etcd/ca.crt") };
}

/** The step that starts an initial member. It runs on all of them concurrently. */
export function renderEtcdBootstrap(config: ClusterConfig, host: HostConfig): HostScript {
    const unit = etcdUnitFile(config, host);
    return {
        step: "etcd-found",
        settings: {
            name: host.name,
            beginning: ETCD_INITIAL_CLUSTER_FILE,
            unit_file: unit.path,
            unit_text: unit.content,
            etcd_settings: etcdSettingsHash(config),
        },
        files: [...(extraFiles(config, "etcd")?.files ?? []), etcdConfigFile(config, host)],
        body: [shared("founders.sh"), MAKE_ETCD_CERTIFICATES, own("unit.sh"), own("begin.sh"), own("found.sh")].join(
            "\n",
        ),
    };
}

/** The step that joins a later member, or removes permanently lost ones. It must run on one host at a time. */
export function renderEtcdRollingUpdate(config: ClusterConfig, host: HostConfig): HostScript {
    return {
        step: "etcd-turn",
        settings: {
            name: host.name,
            address: host.address,
            beginning: ETCD_INITIAL_CLUSTER_FILE,
            ...membershipSettings(config),
        },
        body: [
            shared("secrets.sh"),
            shared("membership.sh"),
            MAKE_ETCD_CERTIFICATES,
            own("begin.sh"),
            own("turn.sh"),
        ].join("\n"),
    };
}
