name: Test against upstream

on:
  schedule:
    - cron: "41 4 * * 3"
  workflow_dispatch:

permissions:
  contents: read

concurrency: upstream

jobs:
  pin:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci && npm run build:cli
      - run: sudo apt-get update && sudo apt-get install --yes skopeo
      - name: Pin the newest patch releases
        run: |
          cp examples/Pulumi.small.yaml .
          out/quorate.cjs versions --stack small --pin
      - name: Download them by their pinned checksums and digests
        run: out/quorate.cjs bundle create "$RUNNER_TEMP/bundle" --stack small

  lab:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    env:
      # The lab links its files into the cache, so both must be on one file system.
      QUORATE_LAB_BUNDLE: /var/cache/quorate-upstream
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: ./.github/actions/lab-runner
      - run: npm ci && npm run build:cli
      - run: sudo apt-get update && sudo apt-get install --yes skopeo
      - name: Download the lab's binaries and images
        run: |
          node --require tsx/cjs lab/upstreamStack.ts >Pulumi.lab-upstream.yaml
          sudo env "PATH=$PATH" out/quorate.cjs bundle create "$QUORATE_LAB_BUNDLE" --stack lab-upstream
      - name: Create the cluster
        run: sudo --preserve-env=QUORATE_LAB_BUNDLE env "PATH=$PATH" npm run lab
      - name: Reboot every host without a failed request
        run: sudo --preserve-env=QUORATE_LAB_BUNDLE env "PATH=$PATH" npm run lab -- reboot
