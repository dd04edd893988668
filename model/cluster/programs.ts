import { z } from "zod";
import { folderSchema, nameSchema, urlSchema } from "../fields";
import { imageReferenceSchema, imageTagSchema, registrySchema } from "../image";
import { versionSchema, versionWithDefault } from "../version";

export const versionsSchema = z.strictObject({
    kubernetes: versionSchema.meta({ description: "Kubernetes version; `v1.34.0` or newer.", later: "upgrade" }),
    etcd: versionWithDefault("3.6.10").meta({ description: "Version of etcd and its tools.", later: "upgrade" }),
    containerd: versionWithDefault("2.3.4").meta({
        description: "containerd version; 2.0.0 or newer.",
        later: "upgrade",
    }),
    runc: versionWithDefault("1.4.3").meta({
        description: "runc version. If a bundle has no runc, the distribution's package is used.",
        later: "upgrade",
    }),
    cniPlugins: versionWithDefault("1.9.1").meta({
        description: "Version of the CNI project's plugins.",
        later: "upgrade",
    }),
    coredns: versionWithDefault("1.14.6").meta({ description: "Version of CoreDNS, the cluster DNS.", later: "yes" }),
    flannel: versionWithDefault("0.28.4").meta({ description: "Version of flannel, the pod network.", later: "yes" }),
    metricsServer: versionWithDefault("0.8.1").meta({ description: "Version of metrics-server.", later: "yes" }),
    kubeNetworkPolicies: versionWithDefault("1.1.1").meta({
        description: "Version of kube-network-policies.",
        later: "yes",
    }),
    pause: imageTagSchema.default("3.10.2").meta({
        description: "Tag of the sandbox image. A change restarts containerd; containers keep running.",
        later: "yes",
    }),
});

/** Digests of images by their references, for versions whose digests are not known here. */
const digestsSchema = z
    .record(
        imageReferenceSchema,
        z.string().regex(/^sha256:[0-9a-f]{64}$/, {
            error: "is not a digest; write sha256: and 64 lower-case hex digits",
        }),
    )
    .default({})
    .meta({
        description:
            "For `release`, `mirror` and `quorate bundle`: digests of images that are not in quorate's catalogue, as " +
            "`registry.k8s.io/pause:3.10.3: sha256:...`. Use the digest of the multi-architecture image " +
            "index.",
        later: "yes",
    });

const sha256Schema = z.string().regex(/^[0-9a-f]{64}$/, { error: "is not a sha256; write 64 lower-case hex digits" });

const downloadUrlSchema = z.string().regex(/^https:\/\/[\w./-]+$/, {
    error: "is not a download URL; write for example https://dl.k8s.io/release/v1.36.3/bin/linux/amd64/kubeadm",
});

/** Keyed by URL, which names the version and the architecture, so that a checksum never applies to another file. */
const checksumsSchema = z
    .record(downloadUrlSchema, sha256Schema)
    .optional()
    .meta({
        description:
            "For `release`, `mirror` and `quorate bundle`: SHA-256 checksums of downloads that are not in quorate's catalogue, by " +
            "upstream URL, for both amd64 and arm64. `pulumi preview` lists the missing ones.",
        later: "yes",
    });

/** An entry of `artifacts.images`. */
export const bundledImageSchema = z.strictObject({
    name: nameSchema.meta({ description: "Name of the image's file, `images/NAME.tar`.", later: "yes" }),
    reference: imageReferenceSchema.meta({ description: "Image reference that workloads use.", later: "yes" }),
});

export const artifactsSchema = z.discriminatedUnion("source", [
    z.strictObject({
        source: z
            .literal("release")
            .meta({ description: "`release`: download from the upstream projects.", later: "yes" }),
        checksums: checksumsSchema,
        digests: digestsSchema,
    }),
    z.strictObject({
        source: z
            .literal("mirror")
            .meta({ description: "`mirror`: download the same files from a mirror.", later: "yes" }),
        checksums: checksumsSchema,
        digests: digestsSchema,
        url: urlSchema.meta({
            description:
                "`mirror`: URL prefix, so that `https://dl.k8s.io/release/...` becomes `URL/dl.k8s.io/release/...`.",
            later: "yes",
        }),
        imageRegistry: registrySchema.meta({
            description: "`mirror`: replaces the registry in each image reference; without `https://`.",
            later: "yes",
        }),
    }),
    z.strictObject({
        source: z.literal("bundle").meta({
            description: "`bundle`: install from a directory on every host, for air-gapped sites.",
            later: "yes",
        }),
        directory: folderSchema.meta({
            description: "`bundle`: directory that contains `bin/`, `cni/`, `images/` and `SHA256SUMS`.",
            later: "yes",
        }),
        sha256sums: sha256Schema.meta({
            description: "`bundle`: SHA-256 checksum of `SHA256SUMS`, which pins every file in the bundle.",
            later: "yes",
        }),
        checksums: checksumsSchema,
        digests: digestsSchema,
        images: z
            .array(bundledImageSchema)
            .default([])
            .meta({
                description:
                    "`bundle`: additional images to import on every node, for workloads whose images are not in a " +
                    "registry.",
                later: "yes",
            }),
    }),
]);
