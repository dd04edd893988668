import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { openRecovery } from "../../../../maintenance/adapters/host/recoveryControl";
import { inventoryHost } from "../../../../maintenance/adapters/ssh/inventoryHost";
import {
    startNewMemberScript,
    finishJoinScript,
    setDataAsideScript,
    showReplacementScript,
} from "../../../../steps/members/memberScripts";
import { uninstalledCall } from "../../../../steps/snapshot/uninstalledProgram";
import { kubeadmInventory } from "../../../fakes/kubeadmCluster";
import { bashRemote } from "../../maintenance/adapters/bashRemote";
import { bashHost } from "../bashHost";
import { assertSameStateAfterKills, KILL_TIMEOUT_MS } from "../killedAtEachLine";

const DATA = "/var/data/etcd";
const MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";
const ENVIRONMENT = "/etc/etcd.env";
const MEMBERS = "cp1=https://a,cp2=https://b";
const POD = `    - etcd\n    - --data-dir=${DATA}\n    - --initial-cluster=cp1=https://a\n    image: etcd\n  - hostPath:\n      path: ${DATA}\n`;
const VARIABLES = `ETCD_DATA_DIR=${DATA}/\n# ETCD_WAL_DIR=/wal\nETCD_INITIAL_CLUSTER_STATE=new\n`;

const LAYOUTS = [
    {
        kind: "kubeadm's static pod",
        layout: {},
        file: MANIFEST,
        content: POD,
        firstStart: "/etc/kubernetes/manifests/quorate-etcd-learner.yaml",
        problems: [
            [POD.replace("- etcd\n", "$&    - --wal-dir=/wal\n"), /separate WAL directory/],
            [POD.replace(`dir=${DATA}`, "dir=/data"), /data directory \/data, but layout.etcdDataDirectory is/],
            [POD.replace(`path: ${DATA}`, `path: ${DATA}-restored`), /mounts another directory/],
            [POD.replace("- etcd", "- /bin/wrapper"), /does not start etcd as kubeadm writes it/],
            [POD.replace("- etcd\n", "$&    - --force-new-cluster\n"), /has --force-new-cluster/],
            [POD.replace("- etcd\n", "$&    - --force-new-cluster=false\n    # - --force-new-cluster\n"), /^$/],
            [POD.replace("- etcd\n", "$&    - --config-file=/etc/etcd.yml\n"), /reads a configuration file/],
        ],
    },
    {
        kind: "Kubespray's unit",
        layout: { etcdUnit: "etcd" },
        file: ENVIRONMENT,
        content: VARIABLES,
        firstStart: "/var/lib/quorate/etcd-beginning",
        problems: [
            [`${VARIABLES}ETCD_WAL_DIR="/wal"`, /separate WAL directory/],
            [`${VARIABLES}FLAGS=--initial-cluster a=https://a`, /has --initial-cluster as a flag/],
            [`${VARIABLES}ETCD_FORCE_NEW_CLUSTER="true"`, /has --force-new-cluster/],
            [`${VARIABLES}ETCD_CONFIG_FILE=/etc/etcd.yml`, /reads a configuration file/],
            ["ETCD_NAME=etcd1", /sets neither --data-dir nor ETCD_DATA_DIR/],
        ],
    },
] as const;

for (const { kind, layout, file, content, firstStart, problems } of LAYOUTS)
    describe(`a member that runs as ${kind}`, function () {
        this.timeout(KILL_TIMEOUT_MS);
        const host = bashHost();
        const inventory = kubeadmInventory({ etcdDataDirectory: DATA, ...layout });
        const cp1 = inventoryHost(inventory, "cp1");
        const recovery = () => openRecovery(bashRemote(host), inventory);
        const configure = (text: string) => host().write(file, host().moved(text), 0o600);

        beforeEach(() => {
            host().fake("pgrep", "exit 1");
            host().fake("etcdctl");
            host().fake(
                "systemctl",
                `case $* in *LoadState*) echo loaded ;; *ActiveState*) echo inactive ;; *EnvironmentFiles*) echo ${host().at(ENVIRONMENT)} x ;; esac`,
            );
            host().write("/etc/systemd/system/other.service", "");
            host().write(`${DATA}/member/snap/db`, "\0/registry/configmaps/kube-system/kubeadm-config\0");
            configure(content);
        });

        it("is replaced without a lasting change in /etc, wherever that is killed @simulation", () => {
            const etc = () => new Map([...host().tree()].filter(([path]) => path.startsWith("/etc")));
            const before = etc();
            const stage = () => host().run(showReplacementScript(inventory, "0a", cp1)).stdout;
            assertSameStateAfterKills(host(), setDataAsideScript(inventory, "0a", cp1), {
                check: () => assert.equal(stage(), "aside\n"),
            });
            assertSameStateAfterKills(host(), startNewMemberScript(inventory, MEMBERS, cp1), {
                check: () => assert.match(host().read(firstStart), new RegExp(`=${MEMBERS}\n.*=existing\n`)),
            });
            assertSameStateAfterKills(host(), finishJoinScript(inventory, cp1), {
                // Otherwise a resumed run would remove the new member as the old one.
                between: () => assert.equal(stage(), "aside\nbegun\n"),
                check: () => assert.deepEqual(etc(), before),
            });
        });

        it("has the cluster ID of its write-ahead log", async () => {
            // As etcd 3.6 wrote it for the cluster 2c23f6409287d416.
            const start = "BAAAAAAAAIQIBBAAAAAAAB4AAAAAAACCCAEQ5rPl8AQaFAit2eeb9Pz0/FMQlqiflInI/ZEsAAA=";
            host().write(`${DATA}/member/wal/0-0.wal`, Buffer.from(start, "base64"));
            assert.equal((await recovery().remains("cp1")).data.clusterId, "96a89f9489c8fd912c");
        });

        it("has no data if its database is that of an empty cluster", async () => {
            assert.notEqual((await recovery().remains("cp1")).data, undefined);
            host().write(`${DATA}/member/snap/db`, "/registry/namespaces/kube-system");
            assert.equal((await recovery().remains("cp1")).data, undefined);
        });

        it("reports a configuration that a replacement or recovery would mishandle", async () => {
            const problem = async () => {
                const { dataProblem, joinProblem } = await recovery().remains("cp1");
                return dataProblem ?? joinProblem;
            };
            assert.equal(await problem(), undefined);
            for (const [text, expected] of problems) {
                configure(text);
                assert.match((await problem()) ?? "", expected);
            }
        });

        it("is not restored with --force-new-cluster, which would split the cluster", () => {
            host().fake("kubectl");
            configure(`${content}    - --force-new-cluster\n`);
            const { code, stderr } = host().run(uninstalledCall(["prepare"], inventory, cp1));
            assert.deepEqual([code, /has --force-new-cluster.*remove that flag/.test(stderr)], [1, true], stderr);
        });

        it("reports data whose manifest or unit is missing, so that no recovery abandons it without confirmation", async () => {
            rmSync(host().at(file));
            host().fake("systemctl", "echo masked");
            assert.match((await recovery().remains("cp1")).dataProblem ?? "", /has etcd data, but no.*--gone/);
            rmSync(host().at(`${DATA}/member`), { recursive: true });
            const { isMember, dataProblem } = await recovery().remains("cp1");
            assert.deepEqual([isMember, dataProblem], [false, undefined]);
        });

        it("fails before a recovery stops it, if no tool can restore its data", async () => {
            for (const name of ["ctr", "etcdctl", "etcdutl"]) host().fake(name, "exit 1");
            await assert.rejects(recovery().saveBinary("cp1", "0a"), /no etcdutl 3\.5\.10 or later; install/);
        });
    });
