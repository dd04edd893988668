runtime: nodejs
version: 0.4.0-dev
description: What keeps a cluster and its workloads available while single hosts fail or are maintained.
