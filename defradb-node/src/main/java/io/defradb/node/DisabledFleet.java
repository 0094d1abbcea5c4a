package io.defradb.node;

import io.defradb.acp.Principal;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Confirmation;
import io.defradb.fleet.Fleet;
import io.defradb.fleet.FleetCheck;
import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.MemberChange;
import io.defradb.fleet.Plan;
import io.defradb.fleet.Stranding;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The fleet operations of a node that cannot be a member of a fleet. */
record DisabledFleet(String reason) implements Fleet {
  /** Returns the operations of a node whose configuration excludes fleets; empty for others. */
  static Optional<DisabledFleet> of(NodeConfig config) {
    if (config.acp().usesSourceHub()) {
      return Optional.of(
          new DisabledFleet(
              "a fleet has its own access control; start the node without source-hub"));
    }
    return config.net().isEnabled() ? Optional.empty() : Optional.of(withoutNetwork());
  }

  static DisabledFleet withoutNetwork() {
    return new DisabledFleet(
        "a fleet needs the peer-to-peer network; start the node with --no-p2p=false");
  }

  DefraException error() {
    return new DefraException(ErrorCode.INVALID_CONFIG, reason);
  }

  @Override
  public Optional<FleetStatus> status() {
    return Optional.empty();
  }

  @Override
  public Plan plan(String yaml, Principal caller) {
    throw error();
  }

  @Override
  public Plan apply(String yaml, long expectedNumber, Principal caller, Confirmation confirmation) {
    throw error();
  }

  @Override
  public Invitation invite(Invitation.Request request, Confirmation confirmation) {
    throw error();
  }

  @Override
  public List<Stranding> change(MemberChange change, Confirmation confirmation) {
    throw error();
  }

  @Override
  public void admit(String name) {
    throw error();
  }

  @Override
  public void join(String token) {
    throw error();
  }

  @Override
  public List<Stranding> revoke(String name, boolean keepsCommits, Confirmation confirmation) {
    throw error();
  }

  @Override
  public CompletableFuture<FleetCheck> check(FleetCheck.Request request) {
    throw error();
  }

  @Override
  public String exportKey() {
    throw error();
  }

  @Override
  public void removeKey(String key) {
    throw error();
  }

  @Override
  public void importKey(String key) {
    throw error();
  }

  @Override
  public void replaceKey() {
    throw error();
  }

  @Override
  public void acknowledge(String name, Set<String> ids) {
    throw error();
  }
}
