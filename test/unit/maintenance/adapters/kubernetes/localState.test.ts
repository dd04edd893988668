import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { localState } from "../../../../../maintenance/adapters/kubernetes/localState";
import { emptyDirectoriesScript } from "../../../../../steps/reboot/rebootScripts";

const SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";
const mounting = (mountPath, more = {}) => ({ name: "app", volumeMounts: [{ name: "data", mountPath, ...more }] });

function volumesOf(source, spec = { containers: [mounting("/data")] }, annotations = {}, owner = "StatefulSet/db") {
    const pod = { metadata: { uid: "u", annotations }, spec: { volumes: [{ name: "data", ...source }], ...spec } };
    return localState(pod, owner).localVolumes ?? [];
}

/** @param mounts the name of an emptyDir, and its mount paths */
function holdsData(mounts: string, hasClaim: boolean): boolean {
    const [name, ...paths] = mounts.split(" ");
    const volumeMounts = [...paths.map((mountPath) => ({ name, mountPath })), { name: "pvc", mountPath: "/pvc" }];
    const volumes = [{ name, emptyDir: {} }, ...(hasClaim ? [{ name: "pvc", persistentVolumeClaim: {} }] : [])];
    return localState({ spec: { volumes, containers: [{ volumeMounts }] } }, "Deployment/a").localVolumes !== undefined;
}

describe("a pod's local volumes", () => {
    it("are described with their mount path, and their directory on the host", () => {
        const directory = "/var/lib/kubelet/pods/u/volumes/kubernetes.io~empty-dir/data";
        assert.deepEqual(
            [{ emptyDir: {} }, { ephemeral: {} }, { hostPath: { path: "/srv/db" } }].flatMap((each) => volumesOf(each)),
            [
                { text: "emptyDir data at /data", staysOnNode: false, directory },
                { text: "ephemeral volume data at /data", staysOnNode: false },
                { text: "hostPath /srv/db", staysOnNode: true, directory: "/srv/db" },
            ],
        );
    });

    it("leave out the node's own paths, an operator's host paths, and other kinds", () => {
        const sources = [{ hostPath: { path: "/var/log/pods" } }, { hostPath: { path: "/srv/s", type: "Socket" } }];
        assert.deepEqual(
            [...sources, { configMap: {} }].flatMap((each) => volumesOf(each)),
            [],
        );
        assert.deepEqual(volumesOf({ hostPath: { path: "/opt" } }, { containers: [mounting("/etc/app")] }), []);
        assert.deepEqual(volumesOf({ hostPath: { path: "/srv/db" } }, undefined, {}, "Engine.example.org/a"), []);
    });

    for (const [what, alone, withClaim, examples] of [
        [
            "data",
            true,
            true,
            [
                "v /data",
                "cache /data",
                "v /var/lib/mysql",
                "v /var/lib/kafka/logs",
                "v /app/uploads",
                "v /tmp/data",
                "v /run/db",
                "v /etc/app/state",
                "v /pgdata",
                "v /var/www/html",
                "metrics-db /prometheus",
                "v /tmp /srv/git",
                "data /app/logs",
                "data /cache",
            ],
        ],
        [
            "data, unless the pod has a claim",
            true,
            false,
            [
                "v /work",
                "logs /tmp/kafka-logs",
                "config /config",
                "home /home/jovyan",
                "v /catalog",
                "v /tmp /opt/app",
                "v /etc/pihole",
                "config /app/config",
            ],
        ],
        [
            "scratch",
            false,
            false,
            [
                "v /tmp",
                "v /var/tmp/",
                "v /var/run/app",
                "v /dev/shm",
                "v /var/cache/nginx",
                "v /var/lib/nginx/tmp",
                "v /home/app/.cache",
                "v /opt/app/conf /opt/app/logs /tmp",
                "data /usr/local/etc/app",
                "v /plugins",
                "scratch-data /controller /run",
                "v /certs",
                "data /tmp",
            ],
        ],
    ])
        it(`tell ${what} by mount path and name`, () => {
            for (const mounts of examples)
                assert.deepEqual([holdsData(mounts, false), holdsData(mounts, true)], [alone, withClaim], mounts);
        });

    const readOnly = [mounting("/data", { readOnly: true })];
    for (const [how, spec, expected] of [
        ["read-only", { containers: readOnly }, 0],
        ["by no running container", { initContainers: [mounting("/data")] }, 1],
        ["writable by an init container only", { initContainers: [mounting("/data")], containers: readOnly }, 0],
        [
            "at /config, and filled by an init container",
            { initContainers: [mounting("/out")], containers: [mounting("/config")] },
            0,
        ],
        ["at /etc/app, and filled by nothing else", { containers: [mounting("/etc/app")] }, 1],
        ["at /etc/app, as one part of a volume", { containers: [mounting("/etc/app", { subPath: "etc" })] }, 0],
        [
            "writable by a native sidecar only",
            { initContainers: [{ ...mounting("/data"), restartPolicy: "Always" }], containers: readOnly },
            1,
        ],
    ])
        it(`${expected ? "include" : "leave out"} one that is mounted ${how}`, () =>
            assert.equal(volumesOf({ emptyDir: {} }, spec).length, expected));

    it("leave out what an annotation calls safe to evict", () => {
        const count = (annotations) => volumesOf({ emptyDir: {} }, undefined, annotations).length;
        assert.equal(count({ [SAFE_TO_EVICT]: "true" }), 0);
        assert.equal(count({ [`${SAFE_TO_EVICT}-local-volumes`]: "cache, data" }), 0);
        assert.equal(count({ [`${SAFE_TO_EVICT}-local-volumes`]: "database" }), 1);
    });

    it("are empty on the host only if their directory exists and has no file", () => {
        const root = mkdtempSync(join(tmpdir(), "quorate-volumes-"));
        try {
            for (const name of ["it's $(empty)/below", "used/.hidden"])
                mkdirSync(join(root, name), { recursive: true });
            writeFileSync(join(root, "used/.hidden/marker"), "");
            const directories = ["missing", "used", "it's $(empty)"].map((name) => join(root, name));
            assert.equal(execFileSync("bash", { input: emptyDirectoriesScript(directories) }).toString(), "2\n");
        } finally {
            rmSync(root, { recursive: true });
        }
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
