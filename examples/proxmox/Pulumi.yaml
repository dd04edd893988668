name: proxmox-cluster
description: Virtual machines on Proxmox VE, and a Kubernetes cluster on them
runtime: nodejs
