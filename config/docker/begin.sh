#!/bin/sh
# Creates the fleet or rolls out a change, and invites the members given as ROLE:NAME. May be run again.
# HUB: address of the first hub's HTTP API, on this machine. FLEET: the fleet.yaml.
# INVITATIONS: a folder that gets a secret file with the token of each member.
set -eu
defradb fleet apply --url "$HUB" --yes "$FLEET"
for member in "$@"; do
  file=$INVITATIONS/${member#*:}
  [ ! -s "$file" ] || continue
  token=$(defradb fleet invite --url "$HUB" --role "${member%:*}" --name "${member#*:}")
  echo "DEFRA_JOIN=$token" > "$file"
done
echo "The members are invited."
