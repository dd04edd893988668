# Previews your stacks with the policy pack, and posts the result as a comment. Copy it to .github/workflows/ of a
# project that has quorate installed, and write your stacks into STACKS.
#
# It runs the pull request's code with the cluster's secrets. First give the environment `preview` required reviewers,
# as docs/guide/policies.md describes.
name: preview
on: pull_request

permissions:
  contents: read
  pull-requests: write

concurrency:
  group: preview-${{ github.ref }}
  cancel-in-progress: true

jobs:
  preview:
    # GitHub gives no secrets to forks and Dependabot; fork.yml checks those.
    if: github.event.pull_request.head.repo.full_name == github.repository && github.actor != 'dependabot[bot]'
    # It must reach the Pulumi backend and, for workloads, the cluster's API.
    runs-on: self-hosted
    environment: preview
    env:
      STACKS: prod # separated by spaces
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: pulumi/actions@v7
      - run: npm ci
      - name: Preview with the policy pack
        id: preview
        env:
          # Add the credentials of your backend here.
          PULUMI_BACKEND_URL: ${{ secrets.PULUMI_BACKEND_URL }}
          PULUMI_CONFIG_PASSPHRASE: ${{ secrets.PULUMI_CONFIG_PASSPHRASE }}
          PULUMI_DEBUG_COMMANDS: "true" # makes --event-log known
        run: |
          status=0
          for stack in $STACKS; do
            pulumi preview --stack "$stack" --policy-pack node_modules/quorate/dist/policies \
              --event-log "$RUNNER_TEMP/${stack##*/}.ndjson" || status=1
          done
          exit "$status"
      - name: Comment the result
        if: ${{ !cancelled() && steps.preview.outcome != 'skipped' }}
        env:
          GH_TOKEN: ${{ github.token }}
          PULL_REQUEST: ${{ github.event.pull_request.number }}
        run: |
          logs=()
          for stack in $STACKS; do logs+=("$RUNNER_TEMP/${stack##*/}.ndjson"); done
          node node_modules/quorate/dist/policies/comment/main.js "${logs[@]}" > comment.md
          gh pr comment "$PULL_REQUEST" --edit-last --create-if-none --body-file comment.md
