name: Prepare the runner for the lab
description: Frees disk space, and installs Go

runs:
  using: composite
  steps:
    # The runner promises 14 GB. The lab needs more, and quorate refuses hosts whose disk is 85% full.
    - name: Delete the toolchains and images that the tests do not use
      shell: bash
      run: |
        sudo rm -rf /usr/local/lib/android /usr/share/dotnet /usr/share/swift /usr/local/.ghcup /opt/hostedtoolcache/CodeQL
        sudo docker image prune --all --force
        df -h /
    - uses: actions/setup-go@v7
      with:
        go-version-file: lab/artifacts/modules/lab/go.mod
        cache: false
