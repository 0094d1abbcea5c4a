# Runs the linter and the fast and slow tiers of tests on every push.
name: test
on:
  push:
    branches: ['**']
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        part: [lint, fast, slow, clients]
    uses: ./.github/workflows/script.yml
    with:
      script: .ci/run
      part: ${{ matrix.part }}
