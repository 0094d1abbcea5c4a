#!/bin/sh
# Creates the connectors whose files are given, unless the worker has them. CONNECT: the worker's address.
set -eu
for file in "$@"; do
  name=$(sed -n 's/^ *"name": "\(.*\)",$/\1/p' "$file" | head -n 1)
  tries=0
  # A worker refuses a connector while it still finds its place for the one before.
  until wget -Y off -q -O - "$CONNECT/connectors/$name" > /dev/null 2>&1 ||
    wget -Y off -q -O - --header "Content-Type: application/json" --post-data "$(cat "$file")" "$CONNECT/connectors"; do
    tries=$((tries + 1))
    [ $tries -lt 60 ] || exit 1
    sleep 1
  done
done
echo "The connectors are there."
