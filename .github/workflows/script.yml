# Runs one part of a script of .ci on a machine with the tools that .ci/install expects. The other workflows call it.
name: script
on:
  workflow_call:
    inputs:
      script:
        required: true
        type: string
      part:
        required: true
        type: string

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/build-tools
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ${{ inputs.script }} ${{ inputs.part }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: reports-of-${{ inputs.part }}
          overwrite: true # a job that is run again may fail again
          include-hidden-files: true
          path: |
            .ci/reports
            **/target/surefire-reports
