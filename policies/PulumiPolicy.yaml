runtime: nodejs
version: 0.5.1-dev
description: What keeps a cluster and its workloads available while single hosts fail or are maintained.
