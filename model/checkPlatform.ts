// The first import of the CLI and of the Pulumi programs: on an older Node.js, later imports fail with errors that do not
// name the cause. Node.js 12 must be able to parse this file, so it imports nothing and avoids `?.` and `??`.

if (parseInt(process.versions.node, 10) < 26) {
    console.error(`quorate: Node.js ${process.versions.node} is too old; use Node.js 26 or newer`);
    process.exit(1);
}

// Only a warning: the workload components, and commands that start no shell, may work.
if (process.platform === "win32")
    console.error("quorate: warning: native Windows is not supported, because quorate needs /bin/sh; use WSL 2");
