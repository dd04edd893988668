import { local, remote } from "@pulumi/command";
import { secret } from "@pulumi/pulumi";

const hostKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExampleExampleExampleExampleExampleExampleX";

// As a machine that the same program creates.
const { stdout } = new local.Command("machine", { create: "true" });
new remote.Command("connection", { connection: { host: stdout, hostKey }, create: "true" });
new remote.Command("input", { connection: { host: "192.0.2.11", hostKey }, create: "cat", stdin: secret(stdout) });
