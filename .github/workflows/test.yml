# Runs both tiers of tests and the quickstart's checks on every push. A release calls it first.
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
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last version builds. The tests of the packages use the other.
          java-version: |
            25
            17
          cache: maven
      - name: Let the tests find the newer JDK
        run: sudo mkdir -p /usr/lib/jvm && sudo ln -sfn "$JAVA_HOME_25_X64" /usr/lib/jvm/jdk-25
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-reports
          path: '**/target/surefire-reports'
