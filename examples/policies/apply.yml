# Applies your stacks after a merge, unless the policy pack has a mandatory finding. Copy it to .github/workflows/ of a
# project that has quorate installed, and write your stacks into STACKS.
#
# It first waits for a run of quorate in progress, such as a timer's. `pulumi up` only stages a new version, so the job's
# summary says what remains to be done.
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
        timeout-minutes: 360
        run: |
          cluster=${STACKS%% *} key=$RUNNER_TEMP/ssh-key report=$RUNNER_TEMP/status login=()
          # quorate logs in with the stack's SSH key, or else with the runner's agent.
          (umask 077; pulumi config get quorate:sshPrivateKey --stack "$cluster" >"$key") || true
          if grep -q 'PRIVATE KEY' "$key"; then login=(--identity "$key"); fi
          exists() { pulumi stack output inventory --stack "$cluster" >/dev/null 2>&1; }
          # An unhealthy cluster (exit code 4) is applied too, because the change may be its repair.
          status() { npx quorate status --stack "$cluster" "${login[@]}" "$@" >"$report" || [ $? = 4 ]; }

          while exists; do
            status --json
            grep -q 'wait for that run to finish' "$report" || break
            echo "waiting for a run of quorate to finish"
            sleep 60
          done

          # Without --skip-preview: Pulumi checks rules about several resources only at the end of an update.
          for stack in $STACKS; do
            pulumi up --yes --stack "$stack" --policy-pack node_modules/quorate/dist/policies
          done

          exists || exit 0
          status
          sed 's/^/    /' "$report" >>"$GITHUB_STEP_SUMMARY"
          if grep -q 'quorate upgrade' "$report"; then
            echo "::warning::A change is only staged. Activate it with: quorate upgrade --stack $cluster"
          fi
