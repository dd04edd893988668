import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { labNetwork } from "../../../lab/topology";
import { type InstalledPackage, installPackage } from "../../contract/support/installedPackage";
import { fenced } from "../../unit/docs/manualText";
import { healthy } from "../cluster/healthy";
import { bootIds, HOSTS } from "../cluster/traces";
import { ClusterLab, orSkip, untilPrinted } from "../clusterLab";
import { ensureGatewaySoftware } from "../gatewaySoftware";
import { applied, preparedCluster } from "../preparedCluster";
import { whileProbing } from "../probing";

const GUIDE = "docs/guide/https.md";
const VIP = labNetwork.virtualAddress;
const HOST = "www.example.org";
/** As `quorate init` writes it. */
const INGRESS = [
    { name: "ingress-http", port: 80, protocol: "http", checkPath: "/kube-system/healthz" },
    { name: "ingress-https", port: 443, protocol: "tcp" },
];

describe("examples/gateway on an empty cluster", function () {
    this.timeout(30 * 60_000);
    this.bail(true);
    const lab = new ClusterLab();
    let project: InstalledPackage;
    let manifests: Record<string, string>;

    const shell = (commands: string) => lab.program("bash", "-ec", `cd ${project.folder}\n${commands}`);
    async function succeeds(commands: string): Promise<string> {
        const { status, stdout, stderr } = await shell(commands);
        assert.equal(status, 0, stderr + stdout);
        return stdout;
    }
    const check = fenced(GUIDE, "check").replace("192.0.2.10", VIP);
    /** The page of each replica. */
    async function pages(): Promise<string[]> {
        const often = () => shell(`for each in {1..20}; do ${check} done | sort -u`);
        return (await untilPrinted("both pages", 60_000, often, /^site-0, since .*\nsite-1, since /)).stdout.split(
            "\n",
        );
    }

    before(async function () {
        await orSkip(this);
        project = installPackage();
        const software = await ensureGatewaySoftware(project.folder);
        manifests = software.manifests;
        await preparedCluster(this, lab, Object.fromEntries(HOSTS.map((host) => [host, ""])));
        lab.configure((cluster) => ({ ...cluster, endpoint: { ...cluster.endpoint, ingress: INGRESS } }));
        await applied(lab);
        for (const { name, archive } of software.images) {
            const hosts = HOSTS.filter((host) => host.startsWith(name === "traefik" ? "cp" : "w"));
            await Promise.all(hosts.map((host) => lab.importImage(host, archive)));
        }
    });
    after(async () => {
        project?.remove();
        await lab.stop();
    });

    it("is created by the guide's commands, and serves a certificate from cert-manager", async () => {
        const addOns = fenced(GUIDE, "add-ons").replaceAll(/https:\S+/g, (url) => {
            const [end, text] = Object.entries(manifests).find(([end]) => url.endsWith(`/${end}`)) ?? assert.fail(url);
            writeFileSync(path.join(project.folder, path.basename(end)), text);
            return path.basename(end);
        });
        await succeeds(addOns);
        await succeeds(fenced(GUIDE, "deploy").replace("quorate/prod", `quorate/${lab.stack}`));
        await succeeds(fenced(GUIDE, "up"));
        console.log(`      ${await succeeds(check)}`);
        const redirect = await succeeds(`curl -si --resolve ${HOST}:80:${VIP} http://${HOST}/page`);
        assert.match(redirect, /^location: https:\/\/www.example.org(:443)?\/page\r$/im);
        await succeeds("pulumi preview --expect-no-changes");
        await healthy(lab);
    });

    it("fails no request over HTTPS in a reboot of all hosts with no option, and keeps its volumes", async () => {
        const [before, boots] = [await pages(), await bootIds(lab)];
        const ca = path.join(project.folder, "ca.crt");
        const client = [
            "--ingress-url",
            `https://${VIP}/`,
            "--ingress-host-header",
            HOST,
            "--ca-file",
            ca,
            "--rate=10",
        ];
        const reboot = async () => {
            const { status, stdout, stderr } = await lab.quorate("reboot", "--yes");
            assert.equal(status, 0, stderr + stdout);
            console.log(stdout.trim().replace(/^/gm, "      "));
            assert.match(stdout, /^Applications: 0 of \d{3,} requests failed/m);
        };
        await whileProbing(lab, "reboot", reboot, [...client, "--no-api"]);
        const after = await bootIds(lab);
        for (const host of HOSTS) assert.notEqual(after.get(host), boots.get(host), host);
        assert.deepEqual(await pages(), before);
    });

    it("destroy: keeps the volumes", async () => {
        await succeeds("pulumi destroy --yes");
        const claims = await succeeds("kubectl get pvc --namespace site -o 'jsonpath={.items[*].status.phase}'");
        assert.equal(claims, "Bound Bound");
    });
});
