# Checks a pull request that gets no secrets with the policy pack, and shows the result in the run's summary. Copy it to
# .github/workflows/ of a project that has quorate installed, and write your stack into STACK.
#
# It previews a new stack in a directory on the runner, so it needs no account, no state, no secret and no cluster.
name: policies
on: pull_request

permissions:
  contents: read

jobs:
  policies:
    # Without pull-request.yml, remove this line.
    if: github.event.pull_request.head.repo.full_name != github.repository || github.actor == 'dependabot[bot]'
    runs-on: ubuntu-latest
    env:
      STACK: prod
      PULUMI_BACKEND_URL: file://${{ github.workspace }}/.policies
      PULUMI_CONFIG_PASSPHRASE: only for this run
      PULUMI_DEBUG_COMMANDS: "true" # makes --event-log known
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
      - uses: pulumi/actions@v7
      - run: npm ci
      - name: Copy the stack, with placeholders for its secrets
        run: |
          mkdir .policies
          yq 'del(.encryptionsalt, .encryptedkey, .secretsprovider, .config["quorate:sshPrivateKey"])
            | del(.config["quorate:snapshotSecrets"].webhook)
            | (.. | select(tag == "!!map" and has("secure"))) = "placeholder"' \
            "Pulumi.$STACK.yaml" > Pulumi.policies.yaml
          pulumi stack init policies
      - name: Preview with the policy pack
        id: preview
        run: pulumi preview --stack policies --policy-pack node_modules/quorate/dist/policies --event-log events.ndjson
      - name: Show the result
        if: ${{ !cancelled() && steps.preview.outcome != 'skipped' }}
        run: node node_modules/quorate/dist/policies/comment/main.js events.ndjson >> "$GITHUB_STEP_SUMMARY"
