// Puts beside the compiled code what it reads at run time and the compiler leaves behind: scripts for hosts and HAProxy, and what makes
// a folder a policy pack.
import { cpSync, existsSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";

const READ_AT_RUN_TIME = /\.(sh|lua)$|\/PulumiPolicy\.yaml$|\/package\.json$/;

for (const folder of ["components", "steps", "maintenance", "policies"]) {
    // A script that was moved would otherwise be among those that hosts get.
    for (const name of readdirSync(join("dist", folder), { recursive: true }))
        if (/\.(sh|lua)$/.test(name) && !existsSync(join(folder, name))) rmSync(join("dist", folder, name));
    for (const name of readdirSync(folder, { recursive: true })) {
        const file = join(folder, name);
        if (READ_AT_RUN_TIME.test(file)) cpSync(file, join("dist", file));
    }
}
