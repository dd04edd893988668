// The first import of the CLI and of the Pulumi programs: on an older Node.js, later imports fail with errors that do not
// name the cause. Node.js 12 must be able to parse this file, so it imports nothing and avoids `?.` and `??`.

// Early releases of 26 run out of memory when Pulumi prints a stack trace (nodejs/node issue 64011).
if (process.versions.node.localeCompare("26.15", "en", { numeric: true }) < 0) {
    console.error(`quorate: Node.js ${process.versions.node} is too old; use Node.js 26.15 or newer`);
    process.exit(1);
}

// Only a warning: the workload components, and commands that start no shell, may work.
if (process.platform === "win32")
    console.error("quorate: warning: native Windows is not supported, because quorate needs /bin/sh; use WSL 2");
