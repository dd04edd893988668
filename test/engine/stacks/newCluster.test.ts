import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { runInit } from "../../../maintenance/cli/commands/runInit";
import { fakeIo } from "../../fakes/fakeIo";
import { testKey } from "../../fakes/sshServer";
import { hostKeyOf } from "../../unit/model/sampleConfig";
import { pulumiProject } from "../support/pulumiProject";

const root = resolve(__dirname, "../../..");
const readRepoFile = (name: string) => readFileSync(join(root, name), "utf8");

/** A directory that Pulumi treats as a checkout. */
const CHECKOUT = {
    "Pulumi.yaml": readRepoFile("Pulumi.yaml"),
    "package.json": readRepoFile("package.json"),
    "stacks/index.ts": `import program = require(${JSON.stringify(join(root, "stacks"))});\nexport = program;\n`,
};

describe("the stack of a new cluster", function () {
    this.timeout(0);
    const project = pulumiProject(CHECKOUT);

    before(() =>
        runInit(
            {
                cwd: project().program,
                stack: "dev",
                loadBalancers: "10.0.0.11,10.0.0.12",
                controlPlanes: "10.0.0.21,10.0.0.22,10.0.0.23",
                endpoint: "10.0.0.10",
                yes: true,
                replace: false,
            },
            fakeIo({ environment: { XDG_DATA_HOME: join(project().program, "data") } }).io,
            { scan: (address) => Promise.resolve(hostKeyOf(address)), knownHosts: "" },
        ),
    );

    it("passes the preview with the file that quorate init wrote, and nothing else", async () => {
        const output = await project().succeed("preview");
        assert.match(output, /quorate:index:HaCluster\s+dev\s+create/);
        assert.match(output, /cp3-accept/);
    });

    it("passes the policy pack that ships in the package", async () => {
        const output = await project().succeed("preview", "--policy-pack", join(root, "dist/policies"));
        assert.match(output, /quorate-ha@v\d+\.\d+\.\d+/);
    });

    it("shows the keys that the project declares, and takes the private key as a secret", async () => {
        const declared = JSON.parse(await project().succeed("config", "--json")) as Record<string, { value?: string }>;
        assert.equal(declared["quorate:layer"]?.value, "cluster");
        assert.equal(declared["quorate:sshPrivateKey"]?.value, "");
        const key = testKey().privateKey;
        await project().succeed("config", "set", "--secret", "quorate:sshPrivateKey", "--", key);
        const text = readFileSync(join(project().program, "Pulumi.dev.yaml"), "utf8");
        assert.doesNotMatch(text, /PRIVATE KEY/);
        assert.match(text, /^# yaml-language-server: /, "pulumi keeps comments");
        await project().succeed("preview");
    });
});
