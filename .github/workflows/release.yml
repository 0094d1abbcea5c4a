# Publishes a release when a tag such as v0.2.0 is pushed and the tests pass: packages for each
# platform, made on that platform, container images, the connectors, and the libraries as a Maven
# repository.
#
# The images are archives of the release. They are also published if the repository has the variable
# IMAGES, a registry and path without a slash at the end, and the secrets IMAGES_USER and IMAGES_PASSWORD.
name: release
on:
  push:
    tags: ['v*']

permissions:
  contents: write

jobs:
  test:
    uses: ./.github/workflows/test.yml

  long:
    uses: ./.github/workflows/nightly.yml

  test-arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/build-tools
      - run: sudo apt-get update && sudo apt-get install -y mosquitto mosquitto-clients
      - run: mvn -B -ntp verify

  packages:
    needs: [test, long, test-arm64]
    strategy:
      fail-fast: false
      matrix:
        machine: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, macos-15-intel, windows-2025]
    runs-on: ${{ matrix.machine }}
    continue-on-error: ${{ matrix.machine == 'windows-2025' }} # the others are published without it
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/build-tools
      - run: >
          mvn -q -B -ntp org.codehaus.mojo:versions-maven-plugin:2.21.0:set
          "-DnewVersion=${GITHUB_REF_NAME#v}" -DprocessAllModules -DgenerateBackupPoms=false
          -DupdateBuildOutputTimestampPolicy=never
      - if: runner.os != 'Windows'
        run: |
          make packages
          tools/distribution/src/release/check tools/distribution/target/packages/*.tar.gz
      - name: Run the package on a processor without AVX
        if: matrix.machine == 'ubuntu-24.04'
        run: |
          sudo apt-get update && sudo apt-get install -y qemu-user-static
          tools/distribution/src/release/check tools/distribution/target/packages/*.tar.gz qemu-x86_64-static -cpu Nehalem
      - name: Install the Debian package and run its service
        if: runner.os == 'Linux'
        run: sudo tools/distribution/src/release/check-service tools/distribution/target/packages/*.deb
      - name: Make the package for Windows and run it
        if: runner.os == 'Windows'
        run: |
          mvn -q -B -ntp -DskipTests -Ddist -pl tools/distribution -am verify
          export PATH="$PWD/tools/distribution/target/defradb/bin:$PATH" DEFRA_KEYRING_SECRET=secret
          defradb.cmd start --no-p2p &
          curl -sf --retry 60 --retry-delay 1 --retry-connrefused http://127.0.0.1:9181/health-check
          defradb.cmd client schema add 'type User { name: String }'
          defradb.cmd client query 'mutation { create_User(input: {name: "Bob"}) { name } }' | grep Bob
      - name: Make images and start them
        if: runner.os == 'Linux'
        run: |
          command -v buildah || { sudo apt-get update && sudo apt-get install -y buildah; }
          make images
          mvn -q -B -ntp -pl testing/system-tests -am verify \
            -Dtest=ContainerImageTest -Dsurefire.failIfNoSpecifiedTests=false
      - uses: actions/upload-artifact@v6
        with:
          name: release-${{ matrix.machine }}
          path: tools/distribution/target/packages/*
          overwrite: true

  libraries:
    needs: [test, long]
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/build-tools
      - run: >
          mvn -q -B -ntp org.codehaus.mojo:versions-maven-plugin:2.21.0:set
          "-DnewVersion=${GITHUB_REF_NAME#v}" -DprocessAllModules -DgenerateBackupPoms=false
          -DupdateBuildOutputTimestampPolicy=never
      - run: make libraries
      - uses: actions/upload-artifact@v6
        with:
          name: release-libraries
          path: tools/distribution/target/packages/*
          overwrite: true

  release:
    needs: [packages, libraries]
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: release-* # a failed attempt of this run has also uploaded test reports
          path: packages
          merge-multiple: true
      - run: |
          case $GITHUB_REF_NAME in *-*) preview=--prerelease ;; *) preview= ;; esac
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --generate-notes $preview packages/*
        env:
          GH_TOKEN: ${{ github.token }}

  images:
    needs: release
    if: vars.IMAGES != ''
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          pattern: release-*
          path: packages
          merge-multiple: true
      - run: |
          buildah login --username "$IMAGES_USER" --password-stdin "${IMAGES%%/*}" <<<"$IMAGES_PASSWORD"
          tools/distribution/src/images/publish "$IMAGES" "${GITHUB_REF_NAME#v}" packages
        env:
          IMAGES: ${{ vars.IMAGES }}
          IMAGES_USER: ${{ secrets.IMAGES_USER }}
          IMAGES_PASSWORD: ${{ secrets.IMAGES_PASSWORD }}
