import path from "node:path";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { etcdSettingsHash } from "../controlPlane/componentArgs";
import { extraFiles } from "../controlPlane/componentFiles";
import { identityScript, membershipSettings } from "../controlPlane/controlPlaneScripts";
import { type HostScript, loadScript } from "../hostScript";
import { MAKE_ETCD_CERTIFICATES, etcdConfigFile } from "../controlPlane/etcdCertificates";
import { ETCD_BEGINNING, etcdUnitFile } from "./etcdUnit";

const own = (name: string) => loadScript(__dirname, name);
/** Members are told and removed as on control planes that have one. */
const shared = (name: string) => loadScript(path.join(__dirname, "../controlPlane"), name);

/** Puts onto a host of etcd what it gets of the cluster's identity. The same text for all of them: what comes in differs. */
export function renderEtcdIdentity(): HostScript {
    return { step: "etcd-identity", body: identityScript("pki/etcd/ca.crt") };
}

/** Starts a founding member; all of them run at the same time. */
export function renderEtcdFound(config: ClusterConfig, host: HostConfig): HostScript {
    const unit = etcdUnitFile(config, host);
    return {
        step: "etcd-found",
        settings: {
            name: host.name,
            beginning: ETCD_BEGINNING,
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

/** Joins a later member, or takes out members that are dead for good; must run on one host at a time. */
export function renderEtcdTurn(config: ClusterConfig, host: HostConfig): HostScript {
    return {
        step: "etcd-turn",
        settings: { name: host.name, address: host.address, beginning: ETCD_BEGINNING, ...membershipSettings(config) },
        body: [
            shared("secrets.sh"),
            shared("membership.sh"),
            MAKE_ETCD_CERTIFICATES,
            own("begin.sh"),
            own("turn.sh"),
        ].join("\n"),
    };
}
