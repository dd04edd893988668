runtime: nodejs
version: 0.2.0
description: What keeps a cluster and its workloads available while single hosts fail or are maintained.
