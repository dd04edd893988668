import { cp, mkdir, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { ensureArtifacts } from "../../lab/artifacts/artifact";
import { imageLayers } from "../../lab/artifacts/bundle";
import { dependencyDirectory } from "../../lab/artifacts/goBuild";
import { ensureImageArchive } from "../../lab/artifacts/imageArchive";
import { ensureLayer, ensureNetworkLayer, ensureSkeletonLayer } from "../../lab/artifacts/imageLayers";
import { helmArtifact } from "../../lab/cilium/software";
import { run } from "../../lab/process";
import { Progress } from "../../lab/progress";
import { statefulArtifacts, statefulImages } from "../../lab/stateful/software";
import { nginxLayer, TRAEFIK } from "./existing/traefik";

const CERT_MANAGER = {
    name: "cert-manager",
    version: "1.22.0",
    programs: ["cert-manager"],
    build: { module: "cert-manager", packages: ["github.com/cert-manager/cert-manager/lab"] },
};
const LOCAL_PATH = statefulArtifacts.find(({ name }) => name === "local-path");

/** With the names that the example and the manifests expect. */
const IMAGES = [
    ...["controller", "webhook", "cainjector"].map((part) => ({
        name: "cert-manager",
        reference: `quay.io/jetstack/cert-manager-${part}:v${CERT_MANAGER.version}`,
        programs: { "/cert-manager": "cert-manager/cert-manager" },
        entrypoint: ["/cert-manager", part],
        user: "65532",
    })),
    statefulImages.find(({ name }) => name === "local-path"),
    {
        name: "busybox",
        reference: "docker.io/library/busybox:latest",
        programs: {},
        entrypoint: [],
    },
    {
        name: "nginx",
        reference: "docker.io/nginxinc/nginx-unprivileged:stable",
        programs: {},
        entrypoint: ["nginx", "-e", "stderr"],
    },
    {
        name: "traefik",
        reference: "docker.io/library/traefik:v3.7",
        programs: { "/usr/local/bin/traefik": "traefik/traefik" },
        networkTools: true,
        entrypoint: [],
    },
];

/** What docs/guide/https.md downloads and pulls: the archive of each image by name, and the manifests by the end of their URL. */
export async function ensureGatewaySoftware(directory: string) {
    const progress = new Progress();
    const locate = await ensureArtifacts([helmArtifact, TRAEFIK, LOCAL_PATH, CERT_MANAGER], progress);
    const images = [];
    for (const recipe of IMAGES) {
        const isBuilt = Object.keys(recipe.programs).length > 0;
        const layers = isBuilt
            ? await imageLayers(recipe, locate, progress)
            : [await ensureSkeletonLayer(), await ensureNetworkLayer(progress)];
        if (recipe.name === "nginx") layers.push(await nginxLayer("root /usr/share/nginx/html;"), await dateLayer());
        images.push({ name: recipe.name, archive: await ensureImageArchive(recipe, layers) });
    }
    const localPath = await dependencyDirectory("stateful", LOCAL_PATH.source);
    const manifests = {
        [`${await gatewayApiVersion()}/standard-install.yaml`]: await gatewayApiManifest(),
        [`v${CERT_MANAGER.version}/cert-manager.yaml`]: await certManagerManifest(locate("helm/helm"), directory),
        [`v${LOCAL_PATH.version}/${LOCAL_PATH.manifest}`]: await readFile(
            path.join(localPath, LOCAL_PATH.manifest),
            "utf8",
        ),
    };
    return { images, manifests };
}

const dateLayer = () =>
    ensureLayer("date", [], async (stage) => {
        await mkdir(path.join(stage, "usr/bin"), { recursive: true });
        await symlink("busybox", path.join(stage, "usr/bin/date"));
    });

const gatewayApi = () => dependencyDirectory("cert-manager", "sigs.k8s.io/gateway-api");
const gatewayApiVersion = async () => (await gatewayApi()).split("@").at(-1);

/** The release's standard-install.yaml consists of these files. */
async function gatewayApiManifest(): Promise<string> {
    const directory = path.join(await gatewayApi(), "config/crd/standard");
    const files = (await readdir(directory)).map((name) => readFile(path.join(directory, name), "utf8"));
    return (await Promise.all(files)).join("\n---\n");
}

/** The release's cert-manager.yaml is the namespace and the rendered chart, without its hooks. */
async function certManagerManifest(helm: string, directory: string): Promise<string> {
    const deploy = path.join(
        await dependencyDirectory("cert-manager", "github.com/cert-manager/cert-manager"),
        "deploy",
    );
    const chart = path.join(directory, "chart");
    await cp(path.join(deploy, "charts/cert-manager"), chart, { recursive: true });
    // A release sets the version. The chart's only dependency is off by default.
    const version = `v${CERT_MANAGER.version}`;
    await writeFile(
        path.join(chart, "Chart.yaml"),
        JSON.stringify({ apiVersion: "v2", name: "cert-manager", version, appVersion: version }),
    );
    await rm(path.join(chart, "Chart.lock"));
    const options = ["--namespace=cert-manager", "--set=crds.enabled=true,startupapicheck.enabled=false"];
    const rendered = await run(helm, ["template", "cert-manager", chart, ...options]);
    return `apiVersion: v1\nkind: Namespace\nmetadata: { name: cert-manager }\n${rendered}`;
}
