import { cp, mkdir, symlink, writeFile } from "node:fs/promises";
import path from "node:path";
import { ensureDebianFiles } from "../../../lab/artifacts/debian";
import { ensureImageArchive } from "../../../lab/artifacts/imageArchive";
import { imageReference } from "../../../lab/artifacts/imageCatalogue";
import { ensureLayer, ensureSkeletonLayer } from "../../../lab/artifacts/imageLayers";
import { run } from "../../../lab/process";
import { Progress } from "../../../lab/progress";
import { deployment, NAMESPACE, statefulSet } from "./applications";

const PACKAGES = { nginx: ["nginx"], redis: ["redis-server", "python3-redis"] };
const reference = (name: string) => `lab.test/debian/${name}:1`;

/** On its host, the directory of Redis's claim. */
export const REDIS_DATA = "/var/lib/charts-redis";

/** Debian's nginx.conf, but with the port that the lab's applications have. */
const SITE =
    "server { listen 8080; listen [::]:8080; root /var/www/html; location /hostname { return 200 $hostname; } }\n";

/** The archives of an image for each of Debian's nginx and Redis. */
export async function ensureServerImages(): Promise<string[]> {
    const archives = [];
    for (const [name, wanted] of Object.entries(PACKAGES)) {
        const packages = await ensureDebianFiles(name, wanted, new Progress());
        const layer = await ensureLayer(`debian-${name}`, [packages, SITE], async (stage) => {
            await run("cp", ["--archive", "--link", path.join(packages, "usr"), stage]);
            for (const link of ["lib", "lib64"]) await symlink(`usr/${link}`, path.join(stage, link));
            await cp(path.join(packages, "etc", name), path.join(stage, "etc", name), { recursive: true });
            await mkdir(path.join(stage, "etc/nginx/sites-enabled"), { recursive: true });
            await writeFile(path.join(stage, "etc/nginx/sites-enabled/default"), SITE);
            await writeFile(path.join(stage, "etc/passwd"), "root:x:0:0::/:\nwww-data:x:33:33::/:\n");
            await writeFile(path.join(stage, "etc/group"), "root:x:0:\nwww-data:x:33:\n");
        });
        const image = {
            name: `debian-${name}`,
            reference: reference(name),
            programs: {},
            entrypoint: [],
            volume: "/data",
        };
        archives.push(await ensureImageArchive(image, [await ensureSkeletonLayer(), layer]));
    }
    return archives;
}

/** Runs a server on a read-only root, with an emptyDir at each of these paths. */
function harden(pod, name: string, args: string[], readinessProbe: object, paths: string[]): void {
    const securityContext = { readOnlyRootFilesystem: true };
    const volumeMounts = paths.map((mountPath, index) => ({ name: `v${index}`, mountPath }));
    Object.assign(pod.containers[0], { image: reference(name), args, readinessProbe, securityContext, volumeMounts });
    pod.volumes = volumeMounts.map((mount) => ({ name: mount.name, emptyDir: {} }));
}

/** nginx, whose page an init container writes. */
export function nginx() {
    const objects = deployment("nginx", 2);
    const pod = objects[1].spec.template.spec;
    const paths = ["/var/www/html", "/run", "/tmp", "/var/lib/nginx", "/var/log/nginx", "/var/cache/nginx"];
    harden(pod, "nginx", ["/usr/sbin/nginx", "-g", "daemon off;"], { httpGet: { path: "/", port: 8080 } }, paths);
    const args = ["mounttest", "--new_file_0644=/page/index.html"];
    const volumeMounts = [{ name: "v0", mountPath: "/page" }];
    pod.initContainers = [{ name: "page", image: imageReference("agnhost"), args, volumeMounts }];
    return objects;
}

/** Redis as a StatefulSet without any volume, on a read-only root: its data is in its image's VOLUME. */
export function redisWithoutVolume() {
    const [namespace, workload] = statefulSet("queue");
    const args = ["/usr/bin/redis-server", "--dir", "/data", "--appendonly", "yes"];
    harden(workload.spec.template.spec, "redis", args, { tcpSocket: { port: 6379 } }, []);
    return [namespace, workload];
}

/** Redis with Debian's configuration, and a claim on this node. */
export function redis(node: string) {
    const [namespace, workload] = statefulSet("redis");
    const pod = workload.spec.template.spec;
    const args = ["/usr/bin/redis-server", "/etc/redis/redis.conf", "--daemonize", "no", "--appendonly", "yes"];
    const ping = { exec: { command: ["/usr/bin/redis-cli", "ping"] }, timeoutSeconds: 5 };
    harden(pod, "redis", args, ping, ["/run/redis", "/tmp", "/var/log/redis"]);
    pod.containers[0].volumeMounts.push({ name: "data", mountPath: "/var/lib/redis" });
    const common = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
    const claim = { ...common, resources: { requests: { storage: "1Gi" } } };
    workload.spec.volumeClaimTemplates = [{ metadata: { name: "data" }, spec: claim }];
    const onNode = { matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] };
    const spec = {
        ...{ ...common, capacity: { storage: "1Gi" }, claimRef: { namespace: NAMESPACE, name: "data-redis-0" } },
        hostPath: { path: REDIS_DATA, type: "DirectoryOrCreate" },
        nodeAffinity: { required: { nodeSelectorTerms: [onNode] } },
    };
    return [namespace, { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: NAMESPACE }, spec }, workload];
}
