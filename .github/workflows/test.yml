# Runs the linter and the fast and slow tiers of tests on every push.
name: test
on:
  push:
    branches: ['**']
  pull_request:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/script.yml
    with:
      script: .ci/run
