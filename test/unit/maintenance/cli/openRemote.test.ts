import assert from "node:assert/strict";
import { openRemote } from "../../../../maintenance/cli/openRemote";
import { type ClusterInventory, parseInventory } from "../../../../model/inventory";
import { fakeIo } from "../../../fakes/fakeIo";
import { sampleInventory } from "../../../fakes/sampleCluster";

describe("the options for SSH and sudo", () => {
    const { io } = fakeIo();
    const own = sampleInventory();
    const unpinned = { ...own, hosts: own.hosts.map((host) => ({ ...host, ssh: {} })) };
    const foreign: ClusterInventory = { ...unpinned, installer: "kubeadm" };

    it("select the built-in client only for a cluster that quorate has created", async () => {
        await assert.rejects(openRemote({}, io, own), /no SSH key/);
        for (const inventory of [foreign, undefined]) await assert.doesNotReject(openRemote({}, io, inventory));
        await assert.doesNotReject(openRemote({ ssh: "openssh" }, io, own));
        await assert.doesNotReject(openRemote({ sshConfig: __filename }, io, own));
    });

    it("let only another installer's hosts go without a pinned key, and only with OpenSSH", async () => {
        assert.throws(() => parseInventory(unpinned), /hosts\[0\]\.ssh\.hostKey: is missing/);
        await assert.rejects(
            openRemote({ ssh: "builtin" }, io, parseInventory(foreign)),
            /needs ssh.hostKey for lb1, /,
        );
    });

    it("refuse a key that OpenSSH could read only once", () =>
        assert.rejects(openRemote({ identity: "-" }, io), /--identity: is not the path of a file/));

    it("refuse to ask for a password without a terminal", () =>
        assert.rejects(openRemote({ askSudoPassword: true }, io), /needs a terminal; use --sudo-password-file/));

    it("do not mistake another option's input for the password", () => {
        const options = { sudoPasswordFile: "-", outputs: "-" };
        return assert.rejects(openRemote(options, io), /cannot share standard input/);
    });

    it("do not repeat a password that is given in place of its file", () =>
        assert.rejects(
            openRemote({ sudoPasswordFile: "hunter2" }, io),
            ({ message }: Error) => message.includes("cannot be read") && !message.includes("hunter2"),
        ));
});
