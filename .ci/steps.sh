# The functions that .ci/run and .ci/long share. Source this file in the root of the checkout.
# shellcheck shell=bash

# Each run has a new folder, so it cannot read the reports of an earlier run.
mkdir -p .ci/reports
reports=$(mktemp -d "$PWD/.ci/reports/$(date +%Y%m%d-%H%M%S).XXXX")
export JUNIT_REPORTS=$reports/junit
# .ci/install puts programs there.
export PATH=$PATH:/usr/sbin:$HOME/.cache/defradb/docker-compose/bin:$HOME/.cache/defradb/go/bin

# step NAME COMMAND...: runs the command, records its time and result, and returns its exit code.
step() {
  local name=$1 start=$SECONDS code=0 result=ok
  shift
  echo "=== $name"
  "$@" || { code=$? result=FAILED; }
  printf '%3d:%02d  %-6s  %s\n' $(((SECONDS - start) / 60)) $(((SECONDS - start) % 60)) "$result" "$name" |
    tee -a "$reports/steps"
  return "$code"
}

# Prints the table of steps when the script exits. A failed step fails the script.
summarize() {
  local code=$?
  wait
  echo "=== Summary"
  cat "$reports/steps"
  printf '%3d:%02d  in all\n' $((SECONDS / 60)) $((SECONDS % 60))
  ! grep -q FAILED "$reports/steps" || code=1
  exit "$code"
}
trap summarize EXIT

# Fails unless every test of the calling script has passed, or .ci/allowed-skips names it.
check_reports() {
  "${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp testing/system-tests/target/test-classes \
    io.defradb.system.tiers.ReportCheck "$(basename "$0")" . "$JUNIT_REPORTS"
}

# npm_test FOLDER: runs a suite of Node's test runner, and fails if it skips a test or has none.
npm_test() {
  local log
  log=$reports/$(basename "$1").log
  (cd "$1" && npm ci --no-audit --no-fund && FORCE_COLOR=0 timeout 25m npm test < /dev/null) 2>&1 | tee "$log" || return
  if ! grep -aq ' pass [1-9][0-9]*$' "$log" || [ "$(grep -acE ' (skipped|todo) 0$' "$log")" != 2 ]; then
    echo "Error: $1 has skipped tests, or has run none." >&2
    return 1
  fi
}

# quickstart_check ARGUMENT...: counts records end to end, on ports that a running quickstart does not use.
quickstart_check() {
  ./quickstart "$@" --check --node-port 19181 --kafka-port 19092 --connect-port 18083 --p2p-port 19171 --mqtt-port 11884
}
