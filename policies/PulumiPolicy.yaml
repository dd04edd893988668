runtime: nodejs
version: 0.4.0
description: What keeps a cluster and its workloads available while single hosts fail or are maintained.
