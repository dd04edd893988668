import { mkdir, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { ensureArtifact } from "../../../lab/artifacts/artifact";
import { ensureDebianFiles } from "../../../lab/artifacts/debian";
import { ensureImageArchive } from "../../../lab/artifacts/imageArchive";
import { ensureLayer, ensureProgramLayer, ensureSkeletonLayer } from "../../../lab/artifacts/imageLayers";
import { ORDINARY, ORDINARY_NODE_PORT, ordinaryObjects } from "../../../lab/cluster/ordinaryApplication";
import { run } from "../../../lab/process";
import { Progress } from "../../../lab/progress";

/** conda-forge's build, for amd64 only. */
export const TRAEFIK = {
    name: "traefik",
    version: "3.7.1",
    programs: ["traefik"],
    release: {
        files: [
            {
                url: "https://conda.anaconda.org/conda-forge/linux-64/traefik-3.7.1-h1266ff2_0.conda",
                sha256: "3b807f754028a8c3df7e3f3abc88c441b33dc6d85601ec14faaca91b106a448a",
                members: ["bin/traefik"],
            },
        ],
    },
};

const IMAGE = { name: "nginx-traefik", reference: "lab.test/nginx-traefik:1", programs: {}, entrypoint: [] };

const nginxConf = (server: string) => `daemon off;
pid /tmp/nginx.pid;
events {}
http {
    access_log off;
    ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) => `${name}_temp_path /tmp/${name};`).join(" ")}
    server { listen [::]:8080 ipv6only=off; ${server} }
}
`;

/** Debian's nginx, which listens on port 8080 and responds as these directives say. */
export async function nginxLayer(server: string): Promise<string> {
    const packages = await ensureDebianFiles("nginx", ["nginx"], new Progress());
    return ensureLayer("nginx", [packages, nginxConf(server)], async (stage) => {
        await run("cp", ["--archive", "--link", path.join(packages, "usr"), stage]);
        for (const link of ["lib", "lib64"]) await symlink(`usr/${link}`, path.join(stage, link));
        await mkdir(path.join(stage, "etc/nginx"), { recursive: true });
        await writeFile(path.join(stage, "etc/nginx/nginx.conf"), nginxConf(server));
    });
}

/** The archive of one image with Debian's nginx and Traefik. */
export async function ensureTraefikImage(): Promise<string> {
    const layers = [
        await ensureSkeletonLayer(),
        await nginxLayer("return 200 $hostname;"),
        await ensureProgramLayer("traefik", {
            "/traefik": path.join(await ensureArtifact(TRAEFIK, new Progress()), "traefik"),
        }),
    ];
    return ensureImageArchive(IMAGE, layers);
}

/** A container of that image. Without a request, it gets almost no CPU time while other pods start, and times out whatever the drain does. */
export const IN_IMAGE = {
    image: IMAGE.reference,
    securityContext: { runAsUser: 65534 },
    resources: { requests: { cpu: "100m" } },
};

/** In place of the ordinary application: nginx, behind Traefik on its NodePort. Neither has a preStop hook or a PDB. */
export function nginxBehindTraefik(): object[] {
    const nginx = { ...IN_IMAGE, args: ["/usr/sbin/nginx", "-e", "stderr"] };
    return [
        // For any host, because HAProxy's health check sends none.
        ...ordinaryObjects({ ...ORDINARY, host: "" }, { container: nginx }),
        ...traefikObjects(ORDINARY.namespace, ORDINARY_NODE_PORT),
    ];
}

/** Two pods of Traefik with the entry point `web`, behind a NodePort with `externalTrafficPolicy: Local`. */
export function traefikObjects(namespace: string, nodePort: number, flags: readonly string[] = []): object[] {
    const args = [
        "/traefik",
        "--entryPoints.web.address=:8080",
        "--entryPoints.ping.address=:8081",
        "--ping.entryPoint=ping",
        "--providers.kubernetesIngress",
        "--global.checkNewVersion=false",
        "--global.sendAnonymousUsage=false",
        ...flags,
    ];
    const readinessProbe = { httpGet: { path: "/ping", port: 8081 }, initialDelaySeconds: 2, timeoutSeconds: 5 };
    // Every request passes through it, and one pod serves them all while its node starts a drained node's pods.
    const resources = { requests: { cpu: "500m" } };
    const [, deployment, service] = ordinaryObjects(
        { namespace, name: "traefik", host: "" },
        { replicas: 2, nodePort, container: { ...IN_IMAGE, args, readinessProbe, resources } },
    );
    service.spec.externalTrafficPolicy = "Local";
    const rbac = { apiVersion: "rbac.authorization.k8s.io/v1", metadata: { name: "traefik" } };
    const rule = {
        apiGroups: ["", "discovery.k8s.io", "networking.k8s.io"],
        resources: ["services", "secrets", "nodes", "endpointslices", "ingresses", "ingressclasses"],
        verbs: ["get", "list", "watch"],
    };
    return [
        { ...rbac, kind: "ClusterRole", rules: [rule] },
        {
            ...rbac,
            kind: "ClusterRoleBinding",
            roleRef: { kind: "ClusterRole", name: "traefik" },
            subjects: [{ kind: "ServiceAccount", name: "default", namespace }],
        },
        deployment,
        service,
    ];
}
