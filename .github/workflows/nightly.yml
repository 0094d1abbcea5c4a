# Runs the long tier of tests every night, with new seeds.
name: nightly
on:
  schedule:
    - cron: '23 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long:
    uses: ./.github/workflows/script.yml
    with:
      script: .ci/long
