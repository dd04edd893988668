import assert from "node:assert/strict";
import { localState } from "../../../../../maintenance/drain/volumes/localState";

const SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const mounting = (mountPath, more = {}) => ({ name: "app", volumeMounts: [{ name: "data", mountPath, ...more }] });
const at = (...paths) => ({ containers: paths.map((path) => mounting(path)) });

/** The volumes that hold data, unless the host shows no file. */
function dataOf(source, spec = at("/data"), annotations = {}, owner = "Deployment/app") {
    const volumes = [{ name: "data", ...source }, ...(spec.volumes ?? [])];
    const { localVolumes = [] } = localState({ metadata: { annotations }, spec: { ...spec, volumes } }, owner);
    return localVolumes.filter(({ scratch, isGivenUp }) => !scratch && !isGivenUp).map(({ text }) => text);
}

describe("a pod's local volumes", () => {
    const EMPTY_DIR = { emptyDir: {} };

    it("are its emptyDirs, ephemeral volumes and host paths", () => {
        const sources = [EMPTY_DIR, {}, { ephemeral: {} }, { hostPath: { path: "/srv/db" } }, { configMap: {} }];
        assert.deepEqual(
            sources.flatMap((each) => dataOf(each)),
            ["emptyDir data at /data", "emptyDir data at /data", "ephemeral volume data at /data", "hostPath /srv/db"],
        );
    });

    it("hold data at any path but a temporary one, whatever its words, and also beside a claim", () => {
        const claim = { name: "pvc", persistentVolumeClaim: { claimName: "pvc" } };
        const paths = "/data /config /export /commitlog /kafka/logs /home/step/secrets /etc/pihole /cache /plugins";
        const near =
            "/tmp/kafka-logs /var/tmp/db /running /var/cached /var/cache/bind /app/tmp /run/../data /x.cache /home/.cache-db";
        for (const path of `${paths} ${near}`.split(" "))
            for (const spec of [at(path), at("/tmp", path), { ...at(path), volumes: [claim] }])
                assert.equal(dataOf(EMPTY_DIR, spec).length, 1, path);
    });

    it("are scratch in memory, or if they are mounted only at temporary paths", () => {
        const paths = "/tmp /var/tmp/ /run /var/run/app /dev/shm /var/cache/nginx /home/app/.cache /tmp/.cache/pip";
        assert.deepEqual(dataOf(EMPTY_DIR, at(...paths.split(" "))), []);
        assert.deepEqual(dataOf({ emptyDir: { medium: "Memory" } }), []);
    });

    it("are judged by the path on the host if they are host paths", () => {
        const count = (path, mountPath) => dataOf({ hostPath: { path } }, at(mountPath)).length;
        for (const path of ["/dev/net/tun", "/proc", "/run/x.sock", "/var/run", "/sys", "/var/log/pods"])
            assert.equal(count(path, "/data"), 0, path);
        for (const path of [
            "/srv/j",
            "/etc/app",
            "/tmp/x",
            "/usr/local/db",
            "/var/log/../lib/db",
            "/devices",
            "/run/media/me/disk",
        ])
            assert.equal(count(path, "/tmp"), 1, path);
    });

    const readOnly = [mounting("/data", { readOnly: true })];
    for (const [how, spec, expected] of [
        ["read-only", { containers: readOnly }, 0],
        ["writable by an init container only", { initContainers: [mounting("/data")], containers: readOnly }, 0],
        ["writable after an init container", { initContainers: [mounting("/out")], ...at("/config") }, 1],
        ["as a block device", { containers: [{ volumeDevices: [{ name: "data", devicePath: "/dev/db" }] }] }, 1],
        [
            "writable by a native sidecar only",
            { initContainers: [{ ...mounting("/data"), restartPolicy: "Always" }], containers: readOnly },
            1,
        ],
    ])
        it(`${expected ? "may hold" : "hold no"} data if they are mounted ${how}`, () =>
            assert.equal(dataOf(EMPTY_DIR, spec).length, expected));

    it("are scratch at the paths that the table has for an image which mounts them, also from a mirror", () => {
        const count = (image, ...paths) =>
            dataOf(EMPTY_DIR, { initContainers: [{ ...mounting("/controller"), image }], ...at(...paths) }).length;
        const operator = "cloudnative-pg/cloudnative-pg";
        for (const image of [`ghcr.io/${operator}:1.30`, `mirror.test:5000/ghcr/${operator}:1@sha256:00`, operator])
            assert.equal(count(image, "/controller", "/run"), 0, image);
        assert.equal(count(operator, "/controller", "/data"), 1);
        for (const image of [`${operator}-fork`, `${operator}/other`, undefined])
            assert.equal(count(image, "/controller"), 1, image);
    });

    it("are scratch on the host only by a row for the container that writes there", () => {
        const initContainers = [{ ...mounting("/shared"), image: "bitnami/kafka" }];
        assert.equal(dataOf({ hostPath: { path: "/srv/a" } }, { initContainers, ...at("/shared") }).length, 1);
    });

    it("are scratch by a row with labels only in a pod that has them", () => {
        const spec = { volumes: [{ name: "data" }], containers: [{ ...mounting("/data"), image: "redis:8" }] };
        const why = (labels) => localState({ metadata: { labels }, spec }, "Deployment/a").localVolumes[0].scratch;
        assert.match(why({ "app.kubernetes.io/name": "argocd-redis-ha" }), /^Argo CD Redis: /);
        assert.equal(why({ "app.kubernetes.io/name": "redis" }), undefined);
    });

    it("need no consent if an annotation calls them safe to evict", () => {
        const count = (annotations) => dataOf(EMPTY_DIR, undefined, annotations).length;
        assert.equal(count({ [SAFE_TO_EVICT]: "true" }), 0);
        assert.equal(count({ [`${SAFE_TO_EVICT}-local-volumes`]: "cache, data" }), 0);
        assert.equal(count({ [`${SAFE_TO_EVICT}-local-volumes`]: "database" }), 1);
    });

    it("include the temporary ones and the containers of a StatefulSet without a claim", () => {
        const of = (spec) => dataOf(EMPTY_DIR, spec, {}, "StatefulSet/db");
        assert.deepEqual(of(at("/tmp")), ["emptyDir data at /tmp", "the file system of container app"]);
        assert.deepEqual(of({ ...at("/tmp"), volumes: [{ name: "pvc", persistentVolumeClaim: {} }] }), []);
        const readOnly = { name: "app", securityContext: { readOnlyRootFilesystem: true } };
        assert.deepEqual(of({ containers: [readOnly] }), ["the file system of container app"]);
    });
});

describe("a pod that kubelet does not restart", () => {
    it("runs once, unless its Job starts another, or its operator moves its work", () => {
        const runsOnce = (owner) => localState({ spec: { restartPolicy: "Never" } }, owner).runsOnce === true;
        const once = ["", "EphemeralRunner.actions.github.com/a", "DataUpload.velero.io/a"];
        const others = ["Job/a", "VirtualMachineInstance.kubevirt.io/a", "InstanceManager.longhorn.io/a"];
        assert.deepEqual([...once, ...others].filter(runsOnce), once);
    });
});

describe("a pod's mark against eviction", () => {
    for (const [key, value, expected] of [
        [SAFE_TO_EVICT, "false", 'safe-to-evict: "false"'],
        ["karpenter.sh/do-not-disrupt", "true", 'do-not-disrupt: "true"'],
        ["karpenter.sh/do-not-evict", "true", 'do-not-evict: "true"'],
        ["karpenter.sh/do-not-disrupt", "false", undefined],
    ])
        it(`is ${expected ? "" : "not "}the annotation ${key}: ${value}`, () =>
            assert.equal(localState({ metadata: { annotations: { [key]: value } } }, "").doNotEvict, expected));
});
