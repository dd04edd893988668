import { hasOwnCni } from "../../model/cluster/network";
import type { ClusterConfig, HostConfig } from "../../model/clusterConfig";
import { STAGED_KEYS } from "../../model/release";
import { etcdUnitFile } from "../etcd/etcdUnit";
import { type HostScript, loadScript, type ShellSettings } from "../hostScript";
import { proxyEnvironment } from "../proxy";
import { declaredRelease, releaseLines } from "./declaredRelease";
import { shellQuote } from "../shellQuote";
import {
    type NodeRole,
    type Program,
    type Release,
    controlPlanePrograms,
    etcdPrograms,
    programs,
    releaseDownloads,
} from "../artifacts/catalogue";

/**
 * The step that installs a node's binaries, each verified by its sha256. It skips those that the host already has. On
 * an existing node, a new release is only staged, and `quorate upgrade` activates it.
 */
export function renderInstall(role: NodeRole, config: ClusterConfig): HostScript {
    const wanted = role === "control-plane" ? controlPlanePrograms(config) : programs();
    return artifactsStep(
        config,
        ["install.sh"],
        installationOf(config, wanted, () => true, "place_runc_from_bundle"),
    );
}

/** Like {@link renderInstall}, for an external etcd host. Its unit, which has etcd's flags, is staged like a binary. */
export function renderEtcdInstall(config: ClusterConfig, host: HostConfig): HostScript {
    const wanted = etcdPrograms();
    const isWanted = ({ name }: Release): boolean => wanted.some((program) => program.name === name);
    const installation = installationOf(config, wanted, isWanted);
    const unit = etcdUnitFile(config, host);
    return artifactsStep(config, ["install.sh", "keepPrograms.sh"], {
        settings: { ...installation.settings, unit_text: unit.content },
        commands: [...installation.commands, `stage_text ${unit.path} "$unit_text"`],
    });
}

/** The commands that get binaries from one source, and their settings. */
interface Installation {
    readonly settings: ShellSettings;
    readonly commands: readonly string[];
}

function artifactsStep(config: ClusterConfig, libraries: readonly string[], installation: Installation): HostScript {
    const functions = [...libraries, "stage.sh"].map((name) => loadScript(__dirname, name));
    const release = releaseLines(declaredRelease(config));
    const plugins = release.find((line) => line.startsWith("cniPlugins=")) ?? "";
    return {
        step: "artifacts",
        usesRelease: true,
        settings: {
            ...installation.settings,
            release,
            staged_keys: STAGED_KEYS.join("|"),
            ...(hasOwnCni(config) && { shared_plugins: plugins }),
        },
        body: [...functions, ...installation.commands, "record_release"].join("\n"),
    };
}

/** @param bundleCommands follow those for the wanted programs, if they come from a bundle */
function installationOf(
    config: ClusterConfig,
    wanted: readonly Program[],
    isDownloaded: (release: Release) => boolean,
    ...bundleCommands: readonly string[]
): Installation {
    const { artifacts, versions } = config;
    if (artifacts.source === "bundle") {
        const copies = wanted.map(({ inBundle, destination }) => `from_bundle ${inBundle} ${destination}`);
        return {
            settings: { bundle: artifacts.directory, bundle_sha256: artifacts.sha256sums },
            commands: ["check_bundle", ...copies, ...bundleCommands],
        };
    }
    const mirror = artifacts.source === "mirror" ? artifacts.url : undefined;
    const releases = releaseDownloads(versions, mirror, artifacts.checksums).filter(isDownloaded);
    return {
        settings: { proxy: proxyEnvironment(config) },
        commands: releases.flatMap((release) => renderDownload(release, wanted)),
    };
}

function renderDownload({ name, url, sha256, members }: Release, wanted: readonly Program[]): readonly string[] {
    const download = `download ${name} ${shellQuote(url)} ${sha256.amd64} ${sha256.arm64}`;
    const destinations = new Map(wanted.map((program) => [program.name, program.destination]));
    if (Object.keys(members).length === 0)
        return [download, `place ${destinations.get(name) ?? `/usr/local/bin/${name}`}`];
    return [
        download,
        ...Object.entries(members).flatMap(([program, member]) => {
            const destination = destinations.get(program);
            return destination === undefined ? [] : [`place ${destination} ${shellQuote(member)}`];
        }),
    ];
}
