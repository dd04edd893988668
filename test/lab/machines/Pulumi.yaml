name: machines
description: The lab's hosts as resources, a cluster on them, and a workload
runtime:
    name: nodejs
    options:
        packagemanager: npm
        tsconfig: ../../../tsconfig.json
