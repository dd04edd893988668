# Applies your stacks after a merge, unless the policy pack has a mandatory finding. Copy it to .github/workflows/ of a
# project that has quorate installed, and write your stacks into STACKS.
#
# Restrict the environment `production` to the branch main, as docs/guide/policies.md describes.
name: apply
on:
  push:
    branches: [main]

permissions:
  contents: read

# One at a time, and never interrupted by the next merge.
concurrency: apply

jobs:
  apply:
    # It must reach the Pulumi backend, the hosts' SSH servers and the cluster's API.
    runs-on: self-hosted
    environment: production
    env:
      STACKS: prod # separated by spaces; the cluster's stack first
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: pulumi/actions@v7
      - run: npm ci
      - name: Apply
        env:
          # Add the credentials of your backend here.
          PULUMI_BACKEND_URL: ${{ secrets.PULUMI_BACKEND_URL }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
        # Without --skip-preview: Pulumi checks rules about several resources only at the end of an update.
        run: |
          for stack in $STACKS; do
            pulumi up --yes --stack "$stack" --policy-pack node_modules/quorate/dist/policies
          done
