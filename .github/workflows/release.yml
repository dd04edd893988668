name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      # The executable includes this Node.js.
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          check-latest: true
      - name: Remove its symbol table, which takes 18 MB
        run: sudo strip "$(command -v node)"
      # It builds nfpm, which builds the .deb and the .rpm.
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache: false
      - run: npm ci
      - run: node_modules/.bin/mocha --exit test/integration/singleFile.test.ts
      - run: npm run build:cli -- --packages
      - name: Check that the tag is the version
        run: test "v$(out/quorate.cjs version)" = "$GITHUB_REF_NAME"
      - name: Check that the .deb installs
        run: sudo apt-get install --yes ./out/quorate_*.deb && /usr/bin/quorate version
      - name: Keep only this architecture's files
        if: runner.arch != 'X64'
        run: rm out/quorate.cjs
      - name: Add the package and the license of Node.js
        if: runner.arch == 'X64'
        run: |
          npm pack --pack-destination out
          cp "$(dirname "$(command -v node)")/../LICENSE" out/LICENSE.nodejs
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.runner }}
          path: out/*
          if-no-files-found: error

  # Separate, so that no dependency's code runs with permission to write.
  draft:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: sha256sum quorate* > SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." ./*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
