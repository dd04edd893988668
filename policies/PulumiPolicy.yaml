runtime: nodejs
version: 0.5.0
description: What keeps a cluster and its workloads available while single hosts fail or are maintained.
