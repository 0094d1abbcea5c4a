# The functions that .ci/run and .ci/long share. Source this file in the root of the checkout.
# shellcheck shell=bash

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

# Begins a run. Each run has a new folder, so it cannot read the reports of an earlier run.
open_reports() {
  mkdir -p .ci/reports
  reports=$(mktemp -d "$PWD/.ci/reports/$(date +%Y%m%d-%H%M%S).XXXX")
  export JUNIT_REPORTS=$reports/junit
  trap summarize EXIT
}

usage() {
  echo "Usage: $0 $1" >&2
  exit 2
}

# Runs Maven with its log of steps and its table of modules, which .mvn/jvm.config hides.
maven() {
  mvn -B -ntp -Dorg.slf4j.simpleLogger.log.org.apache.maven.cli.event=info "$@"
}

# check_reports TIER [CLASSES]: fails unless every test of the tier has passed, or .ci/allowed-skips names it.
# The check is compiled here, because not every part builds its module.
check_reports() {
  local bin=${JAVA_HOME:+$JAVA_HOME/bin/} sources=testing/system-tests/src/test/java/io/defradb/system/tiers
  "${bin}javac" -d "$reports/check" $sources/{AllowedSkip,JunitReport,ReportCheck,TestSource}.java &&
    "${bin}java" -cp "$reports/check" io.defradb.system.tiers.ReportCheck "$1" "${2:-.*}" . "$JUNIT_REPORTS"
}

# npm_test FOLDER SCRIPT: runs a suite of Node's test runner, and fails if it skips a test or has none.
npm_test() {
  local log
  log=$reports/$(basename "$1").log
  (cd "$1" && npm ci --no-audit --no-fund && FORCE_COLOR=0 timeout 25m npm run "$2" < /dev/null) 2>&1 | tee "$log" || return
  if ! grep -aq ' pass [1-9][0-9]*$' "$log" || [ "$(grep -acE ' (skipped|todo) 0$' "$log")" != 2 ]; then
    echo "Error: $1 has skipped tests, or has run none." >&2
    return 1
  fi
}

# quickstart_check ARGUMENT...: counts records end to end, on ports that a running quickstart does not use.
quickstart_check() {
  ./quickstart "$@" --check --node-port 19181 --kafka-port 19092 --connect-port 18083 --p2p-port 19171 --mqtt-port 11884
}
