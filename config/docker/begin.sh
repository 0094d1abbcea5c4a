#!/bin/sh
# Adds the same collections to both nodes, and lets the edge replicate to the hub. May be run again.
# EDGE, HUB: addresses of their HTTP APIs; SCHEMA: a file of collection definitions.
# HUB_PEER: the hub's address for peers, by name, because a container may get another IP address.
set -eu
for node in "$EDGE" "$HUB"; do
  defradb client collection describe --url "$node" | grep -q '"Airport"' ||
    defradb client schema add --url "$node" -f "$SCHEMA"
done
defradb client p2p replicator set --url "$EDGE" --collection Airport "$HUB_PEER"
echo "The edge replicates to the hub."
