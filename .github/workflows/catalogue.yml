name: Refresh the catalogue

on:
  schedule:
    - cron: "23 5 * * 1"
  workflow_dispatch:

permissions:
  contents: read

concurrency: catalogue

jobs:
  refresh:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: npm run catalogue:refresh
      - run: node_modules/.bin/mocha --exit test/unit/steps/artifacts/*.test.ts
      - uses: actions/upload-artifact@v7
        with:
          name: catalogue
          path: steps/artifacts/*.json

  # Separate, so that no dependency's code runs with permission to write.
  propose:
    needs: refresh
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
      pull-requests: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: catalogue
          path: steps/artifacts
      - name: Open a pull request, unless nothing is new or one is open
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          if git diff --quiet; then exit 0; fi
          open=$(gh pr list --head refresh-catalogue --json number --jq length)
          if [ "$open" != 0 ]; then exit 0; fi
          git switch --create refresh-catalogue
          git -c user.name='github-actions[bot]' -c user.email= commit \
            --message "Add the newest patch releases to the catalogue" steps/artifacts/*.json
          git push --force origin refresh-catalogue
          gh pr create --head refresh-catalogue --fill \
            --body "Before merging, read the release notes, and update docs/supported.md, the examples and versionWarnings.ts."
