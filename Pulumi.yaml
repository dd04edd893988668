name: quorate
description: Highly available Kubernetes on your own Linux hosts
runtime:
    name: nodejs
    options:
        packagemanager: npm
config:
    layer:
        description: "Which program a stack runs: cluster or workloads"
        type: string
        default: cluster
    # Pulumi wants a value for every key that is declared, and with a type it would refuse an empty secret.
    sshPrivateKey:
        description: SSH private key in OpenSSH form, stored with --secret; the SSH agent signs when it is empty
        secret: true
        default: ""
