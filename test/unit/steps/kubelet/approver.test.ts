import assert from "node:assert/strict";
import { renderApprover } from "../../../../steps/kubelet/approverScript";
import { configWith } from "../../model/sampleConfig";
import { bashHost } from "../bashHost";

const config = configWith();
const [nodes, program] = renderApprover(config, config.hosts[2]!).files!;
const OWN = "DNS:w1,IP:10.89.0.31";

/** A subjectAltName of these DNS names, which may contain anything. */
function dnsNames(...names: string[]): string {
    const entries = names.flatMap((name) => [0x82, name.length, ...Buffer.from(name)]);
    return `DER:${Buffer.from([0x30, entries.length, ...entries]).toString("hex")}`;
}

describe("the approver of kubelet serving certificates", () => {
    const host = bashHost();

    function approves(names: string | undefined, user = "system:node:w1", subject = "w1"): boolean {
        const extension = names === undefined ? "" : `-addext 'subjectAltName=${names}'`;
        const request = host().run(
            `openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /run/key -subj '/O=system:nodes/CN=system:node:w1/L=${subject}' ${extension} | base64 -w0`,
        );
        assert.ok(request.stdout.length > 100, request.stderr);
        host().fake("kubectl", `[[ $* != *--watch* ]] || echo 'csr-1 ${request.stdout} ${encodeURIComponent(user)}'`);
        host().write(nodes!.path, nodes!.content);
        const { code, stderr } = host().run(`set -- https://10.89.0.21:6443 ${nodes!.path}\n${program!.content}`);
        assert.equal(code, 0, stderr);
        return host()
            .calls()
            .some((call) => call.endsWith("certificate approve -- csr-1"));
    }

    it("approves a node's own name and address", () => assert.ok(approves(OWN)));

    const imitation = `:X509v3 Subject Alternative Name\n OCTET STRING [HEX DUMP]:${nodes!.content.match(/^w1 (.*)/m)![1]}\n`;
    for (const [what, ...request] of [
        ["the names of another node", OWN, "system:node:w2"],
        ["a user who is not a node", OWN, "w1"],
        ["a node that is not in the inventory", OWN, "system:node:w9"],
        ["another address", "DNS:w1,IP:10.89.0.10"],
        ["an additional name", `${OWN},DNS:kubernetes`],
        ["no names", undefined],
        ["a name that reads like the allowed ones", dnsNames("w1, IP Address:10.89.0.31\n", "kubernetes")],
        ["a subject that reads like the allowed names", "DNS:kubernetes", undefined, imitation],
    ]) {
        it(`does not approve ${what}`, () => assert.ok(!approves(...request)));
    }
});
