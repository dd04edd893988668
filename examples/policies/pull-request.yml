# Checks a pull request with the policy pack, and posts the violations as a comment. Copy it to .github/workflows/ of a
# project that has quorate installed, and replace `prod` with the name of your stack.
#
# It previews a new stack in a directory on the runner, so it needs no account, no state, no secret and no cluster.
name: policies
on: pull_request

permissions:
  contents: read
  pull-requests: write

jobs:
  policies:
    runs-on: ubuntu-latest
    env:
      PULUMI_BACKEND_URL: file://${{ github.workspace }}/.policies
      PULUMI_CONFIG_PASSPHRASE: only for this run
      PULUMI_DEBUG_COMMANDS: "true" # makes --event-log known
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 22
          cache: npm
      - uses: pulumi/actions@v6
      - run: npm ci
      - name: Copy the stack, with placeholders for its secrets
        run: |
          mkdir .policies
          yq 'del(.encryptionsalt, .encryptedkey, .secretsprovider, .config["quorate:sshPrivateKey"])
            | del(.config["quorate:snapshotSecrets"].webhook)
            | (.. | select(tag == "!!map" and has("secure"))) = "placeholder"' \
            Pulumi.prod.yaml > Pulumi.policies.yaml
          pulumi stack init policies
      - name: Preview with the policy pack
        id: preview
        run: pulumi preview --stack policies --policy-pack node_modules/quorate/dist/policies --event-log events.ndjson
      - name: Comment the findings
        if: ${{ !cancelled() && steps.preview.outcome != 'skipped' }}
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          node node_modules/quorate/dist/policies/comment/main.js events.ndjson > comment.md
          gh pr comment ${{ github.event.pull_request.number }} --edit-last --create-if-none --body-file comment.md
