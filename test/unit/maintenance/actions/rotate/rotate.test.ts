import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { bashHost } from "../../../steps/bashHost";
import { NAME_ANNOTATION } from "../../../../../maintenance/adapters/users/userObjects";
import { addObjects } from "../../../../fakes/memoryReads";
import { limitOf } from "../../../../../model/installers";
import { NEXT_MINOR, OLD_RELEASE } from "../../../../fakes/sampleReleases";
import { assertNothingBroken } from "../../engine/simulation/invariants";
import { stage } from "../../engine/simulation/simReleases";
import { HostKeys, keysOf, NEW_CA } from "../../engine/simulation/simRotation";
import { Operator } from "../../rolling/preflight/operator";

describe("quorate rotate", () => {
    let operator: Operator;
    const open = (inventory = {}) =>
        (operator = new Operator("lb1 lb2 cp1* cp2* cp3* w1+ w2+", { snapshotRecipients: ["age1"], ...inventory }));
    const keys = () => keysOf(operator.world);
    const stages = () => [...new Set([...keys().hosts.values()].map(({ files }) => files))];
    const fetchKeys = () => (operator.world.inventory = { ...operator.world.inventory, caHash: NEW_CA });
    async function succeeds(line: string): Promise<string> {
        const { code, text } = await operator.quorate(line);
        assert.equal(code, 0, text);
        return text;
    }
    async function refuses(line: string, expected: RegExp): Promise<void> {
        const before = JSON.stringify([...keys().hosts]);
        const { code, error, text } = await operator.quorate(line);
        assert.equal(code, 4, text);
        assert.match(error, expected);
        assert.equal(JSON.stringify([...keys().hosts]), before);
    }
    afterEach(() => {
        assertNothingBroken(operator.world);
        operator.close();
    });

    it("stops before the switch until an issuer outside the cluster has the new key", async () => {
        open();
        const published = [{ kid: "old" }];
        const server = createServer(({ url }, response) => {
            const documents = {
                "/prod/.well-known/openid-configuration": { jwks_uri: `${issuer}/keys` },
                "/prod/keys": { keys: published },
            };
            response.end(JSON.stringify(documents[url]));
        });
        await once(server.listen(0, "127.0.0.1"), "listening");
        const issuer = `http://127.0.0.1:${server.address().port}/prod`;
        try {
            keys().hosts.get("cp1").externalIssuers = [issuer];
            assert.match(await succeeds("rotate --yes"), /stops before the switch[^]*prod does not yet; publish/);
            assert.deepEqual(stages(), ["trust"]);
            await refuses("rotate --yes", /prod.keys lacks the new key/);
            keys().hosts.get("cp1").externalIssuers = [`${issuer}/hidden`];
            assert.match(await succeeds("rotate --dry-run"), /hidden were not checked .*until you publish/);
            keys().hosts.get("cp1").externalIssuers = [issuer];
            published.push({ kid: "new" });
            assert.doesNotMatch(await succeeds("rotate --yes"), /not checked/);
            assert.deepEqual(stages(), ["switch"]);
        } finally {
            server.close();
        }
    });

    it("names etcd's other clients and what blocks Secrets in both plans, and says what it could not check", async () => {
        open();
        operator.inject(({ rotation }) => {
            rotation.etcdClients = async () => ["198.51.100.7", "prometheus on cp2"];
            rotation.secretBlockers = async () => ['webhook "dead"'];
            rotation.pulumiObjects = async (kind) => (kind === "namespaces" ? ["shop"] : assert.fail("forbidden"));
        });
        const named = /clients of etcd.*: 198.51.100.7, prometheus on cp2\n.*blocked by: webhook "dead"\n/;
        const plan = await succeeds("rotate --dry-run");
        assert.match(plan, named);
        assert.match(plan, /these namespaces: shop\n.*persistentvolumeclaims: not checked \(forbidden\)/);
        assert.match(await succeeds("rotate --only-encryption --dry-run"), /blocked by: webhook "dead"/);
        await succeeds("rotate --yes");
        fetchKeys();
        assert.match(await succeeds("rotate --finish --dry-run"), named);
    });

    describe("with --stack", () => {
        const host = bashHost();
        const { PATH } = process.env;
        beforeEach(() => (process.env.PATH = `${host().at("/fakes")}:${PATH}`));
        afterEach(() => (process.env.PATH = PATH));
        const provider = (name, inputs) => ({ urn: `urn::${name}`, type: "pulumi:providers:kubernetes", inputs });
        const exports = (...resources) =>
            host().fake("pulumi", `echo '${JSON.stringify({ deployment: { resources } })}'`);

        it("refuses a provider that would replace its objects", async () => {
            open();
            const kubeconfig = { ciphertext: "x" };
            const safe = [provider("default", {}), provider("safe", { kubeconfig, clusterIdentifier: "0a" })];
            exports(...safe, provider("apps", { kubeconfig }));
            await refuses("rotate --stack prod --yes", /provider apps of stack prod has no clusterIdentifier/);
            exports(...safe);
            assert.doesNotMatch(await succeeds("rotate --stack prod --dry-run"), /not checked/);
            host().fake("pulumi", "echo 'error: offline' >&2; exit 1");
            assert.match(await succeeds("rotate --stack prod --dry-run"), /prod were not checked: error: offline/);
        });
    });

    it("names every token Secret and user before it asks", async () => {
        open();
        const type = "kubernetes.io/service-account-token";
        const secrets = [...Array(12).keys()].map((n) => ({ metadata: { namespace: "ci", name: `robot${n}` }, type }));
        const annotations = { [NAME_ANNOTATION]: "ann@example.org" };
        operator.inject(({ reads }) => {
            addObjects(reads, "v1/secrets", [...secrets, { metadata: { namespace: "ci", name: "other" } }]);
            addObjects(reads, "v1/serviceaccounts", [{ metadata: { namespace: "quorate-users", annotations } }]);
        });
        assert.match(await succeeds("rotate --dry-run"), /: ci\/robot0, .*ci\/robot11\nUsers .*: ann@example.org\n/);
    });

    it("switches to new keys, says what to do next, and retires the old ones only when nothing needs them", async () => {
        open();
        assert.match(await succeeds("rotate --finish --yes"), /No rotation is in progress/);
        assert.match(await succeeds("rotate --dry-run"), /1\. take a snapshot, and give the new keys[^]*Stage trust/);
        await refuses("rotate", /needs confirmation/);
        assert.match(
            await succeeds("rotate --yes"),
            /clusterIdentifier[^]*set `security.keyGeneration: 1`[^]*kubeconfig --merge[^]*users add[^]*quorate rotate --finish/,
        );
        assert.deepEqual([stages(), operator.world.releases.snapshots], [["switch"], 1]);
        assert.match(await succeeds("rotate --yes"), /Every host uses the new keys[^]*keyGeneration: 1/);

        for (const options of ["", "--finish "])
            await refuses(`rotate --only-encryption ${options}--yes`, /a rotation of all keys is not finished/);
        await refuses("rotate --finish --yes", /given the old CA.*keyGeneration: 1/);
        fetchKeys();
        keys().isOwnCredentialOld = true;
        await refuses("rotate --finish --yes", /credential of your kubeconfig/);
        keys().isOwnCredentialOld = false;
        keys().hosts.get("w2").tokens = "old";
        await refuses("rotate --finish --yes", /w2 still uses an old key in tokens: run `quorate rotate` again/);
        await refuses("rotate --finish --yes", /^(?!.*delete it).*restart its DaemonSet/s);
        await succeeds("rotate --yes");
        operator.world.hosts.get("w1").upAt = Infinity;
        await refuses("rotate --finish --yes", /w1: its keys cannot be read/);
        operator.world.hosts.get("w1").upAt = 0;
        await refuses("rotate --finish", /needs confirmation/);

        const finished = await succeeds("rotate --finish --yes");
        assert.match(finished, /the old keys are retired[^]*kubeconfig --merge[^]*quorate reboot/);
        assert.match(finished, /not measured \(this stage restarts nothing\)/);
        assert.deepEqual([stages(), keys().created, operator.world.releases.snapshots], [["retire"], 1, 2]);
        assert.deepEqual(
            [...operator.etcd.hosts.values()].map(({ defragmentations }) => defragmentations),
            [1, 1, 1],
        );
        assert.ok([...keys().hosts.values()].every(({ progress }) => progress === undefined));
    });

    it("continues after a host has refused, and lets a worker catch up that has joined between the commands", async () => {
        open();
        const repair = operator.inject(({ certificates }) => {
            const { prepare } = certificates;
            certificates.prepare = (host) => (host === "w2" ? Promise.reject(new Error("disk full")) : prepare(host));
        });
        assert.match((await operator.quorate("rotate --yes")).text, /disk full.*run `quorate rotate` again/);
        assert.deepEqual(stages(), ["trust", "none"]);
        await refuses("rotate --finish --yes", /not every host uses the new keys yet/);
        repair();
        await succeeds("rotate --yes");
        fetchKeys();
        const joined = { files: "switch", kubelet: "switch", client: "new", serving: "new", tokens: "new" };
        keys().hosts.set("w2", Object.assign(new HostKeys(), joined));
        await refuses("rotate --finish --yes", /run `quorate rotate` first/);
        await succeeds("rotate --yes");
        await succeeds("rotate --finish --yes");
        assert.deepEqual([stages(), keys().created], [["retire"], 1]);
    });

    it("resumes on a control plane that has installed a CA's certificate, but not its key", async () => {
        open();
        let state = "before";
        operator.inject(({ rotation, certificates }) => {
            const [{ apply }, { prepare }] = [rotation, certificates];
            rotation.apply = async (host, id, stage) => {
                await apply(host, id, stage);
                if (host !== "cp2" || stage !== "switch") return;
                state = state === "before" ? "half" : "whole";
                if (state === "half") throw new Error("disk full");
            };
            certificates.prepare = (host) =>
                state === "half" ? Promise.reject(new Error("key mismatch")) : prepare(host);
        });
        assert.match((await operator.quorate("rotate --yes")).text, /disk full/);
        await succeeds("resume --yes");
        assert.deepEqual(stages(), ["switch"]);
    });

    it("rotates the encryption key alone on the control planes, also behind Pound", async () => {
        const { inventory } = open().world;
        operator.world.inventory = {
            ...inventory,
            loadBalancers: inventory.loadBalancers.map((each) => ({ ...each, kind: "pound" })),
        };
        await refuses("rotate --yes", /the load balancers terminate TLS.*--only-encryption/);
        await succeeds("rotate --only-encryption --yes");
        await succeeds("rotate --finish --yes");
        assert.deepEqual([stages(), keys().secrets], [["retire", "none"], "new"]);
    });

    it("refuses before any change, with each reason", async () => {
        open({ snapshotPolicy: null, snapshotRecipients: [], outOfService: ["w9"] });
        keys().hosts.get("cp2").problems = ["ca.key is missing"];
        keys().hosts.get("w1").progress = { id: "earlier", scope: "all", applied: "retire", done: "retire" };
        await refuses("rotate --yes", /w1 has the files of another rotation/);
        keys().hosts.get("w1").progress = undefined;
        for (const reason of [
            /cp2: ca.key is missing/,
            /w9 is drained or out of service/,
            /takes no snapshots.*--no-snapshot/,
        ])
            await refuses("rotate --yes", reason);
        assert.deepEqual(
            [limitOf("rotate", "kubeadm"), limitOf("rotate", "kubespray")?.reason.startsWith("Kubespray")],
            [undefined, true],
        );
    });

    it("refuses hosts whose keys differ, and an etcd member that kubeadm does not manage", async () => {
        const { inventory } = open().world;
        const others = { w1: { caHash: NEW_CA }, cp3: { identity: "other" } };
        const repair = operator.inject(({ rotation }) => {
            const { inspect } = rotation;
            rotation.inspect = async (host, scope) => ({ ...(await inspect(host, scope)), ...others[host] });
        });
        await refuses("rotate --yes", /ca.crt on w1 is missing, or is not this[^]*differs between cp3 and cp1/);
        repair();
        const withUnit = (host) => (host.name === "cp2" ? { ...host, layout: { etcdUnit: "etcd" } } : host);
        operator.world.inventory = { ...inventory, hosts: inventory.hosts.map(withUnit) };
        await refuses("rotate --yes", /kubeadm does not manage the etcd member on cp2/);
    });

    it("says in the plan that an intermediate CA gets a self-signed successor", async () => {
        open();
        assert.doesNotMatch(await succeeds("rotate --dry-run"), /self-signed/);
        for (const name of ["cp1", "cp2"]) keys().hosts.get(name).intermediates = ["ca.crt"];
        assert.match(
            await succeeds("rotate --dry-run"),
            /\nca.crt is an intermediate CA.*self-signed.*revoke[^\n]*\n(?!ca)/,
        );
    });

    it("refuses to lock out a node that is not in the inventory", async () => {
        open();
        const staticPods = ["kube-system/nginx-proxy-w7"];
        const join = () =>
            operator.inject(({ nodes }) => {
                const { list } = nodes;
                nodes.nodeLocalPods = async () => ({ daemonSets: [], staticPods, containers: [] });
                nodes.list = async (...args) =>
                    (await list(...args)).flatMap((node) =>
                        node.name === "w1" ? [node, { ...node, name: "w7" }] : node,
                    );
            });
        const leave = join();
        await refuses("rotate --yes", /node w7 is not in the inventory, and would be locked out/);
        await succeeds("rotate --only-encryption --dry-run");
        staticPods.push("kube-system/kube-apiserver-w7");
        await refuses("rotate --only-encryption --yes", /node w7 is not in the inventory.*reset its host/);
        leave();
        await succeeds("rotate --yes");
        fetchKeys();
        join();
        await refuses("rotate --finish --yes", /node w7 is not in the inventory/);
    });

    it("keeps a new release from being activated until it has finished, but no reboot", async () => {
        open();
        await succeeds("rotate --only-encryption --no-snapshot --yes");
        assert.equal(operator.world.releases.snapshots, 0);
        await succeeds("reboot w1 --dry-run");
        const release = { ...OLD_RELEASE, ...NEXT_MINOR };
        operator.world.inventory = { ...operator.world.inventory, release };
        stage(operator.world, OLD_RELEASE, release);
        await refuses("upgrade --yes", /a key rotation is not finished/);
    });
});
