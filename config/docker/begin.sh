#!/bin/sh
# Creates the fleet or rolls out a change, and invites the members given as ROLE:NAME. May be run again.
# HUB: address of the first hub's HTTP API, on this machine. FLEET: the fleet.yaml.
# INVITATIONS: a folder that gets a secret file for each member, with its token and the hub's key.
# HUB_KEY: the hub's admin.key. SHARED_KEY: its copy for the connectors and Prometheus.
set -eu
key=$(cat "$HUB_KEY")
printf %s "$key" > "$SHARED_KEY"
defradb fleet apply --url "$HUB" --yes "$FLEET"
for member in "$@"; do
  file=$INVITATIONS/${member#*:}
  token=$([ ! -s "$file" ] || sed -n 's/^DEFRA_JOIN=//p' "$file")
  [ -n "$token" ] || token=$(defradb fleet invite --url "$HUB" --role "${member%:*}" --name "${member#*:}")
  printf 'DEFRA_JOIN=%s\nDEFRA_ADMIN_KEY=%s\n' "$token" "$key" > "$file"
done
echo "The members are invited."
