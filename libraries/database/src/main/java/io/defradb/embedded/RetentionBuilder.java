package io.defradb.embedded;

import io.defradb.api.PublicApi;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.policy.RetentionPolicy.Option;
import io.defradb.db.retention.RetentionStatus;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.execution.FilterText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the retention policy of one collection. A policy needs an age, a filter, a size or a
 * length of history. It also needs a keeper, unless unconfirmed data may be lost. Not thread-safe.
 */
@PublicApi
public final class RetentionBuilder {
  private final DatabaseRetention target;
  private final String collection;
  private final List<String> keepers = new ArrayList<>();
  private final Set<Option> options = EnumSet.noneOf(Option.class);
  private @Nullable Duration evictAfter;
  private String filter = "";
  private long maxBytes;
  private int keepCommits;
  private @Nullable Duration keepFor;
  private int confirmations;
  private String connector = "";

  RetentionBuilder(DatabaseRetention target, String collection) {
    this.target = target;
    this.collection = collection;
  }

  /** Evicts the documents that have not changed for this time. */
  public RetentionBuilder evictAfter(Duration age) {
    evictAfter = Objects.requireNonNull(age);
    return this;
  }

  /**
   * Evicts only the documents that match a filter, in JSON or as in GraphQL. Without an age and a
   * size, all of them are evicted.
   */
  public RetentionBuilder filter(String conditions) {
    filter = FilterText.toJson(conditions);
    return this;
  }

  /**
   * Removes the oldest data to stay below a size of at least 1 MB, and rejects writes at that size.
   */
  public RetentionBuilder maxBytes(long bytes) {
    require(bytes > 0, "the size must be at least 1 MB");
    maxBytes = bytes;
    return this;
  }

  /** Cuts the history of each document, and keeps at least this many commits. */
  public RetentionBuilder keepHistory(int commits) {
    require(commits > 0, "a document keeps at least one commit");
    keepCommits = commits;
    return this;
  }

  /** Cuts the history of each document, and keeps at least the commits of this time. */
  public RetentionBuilder keepHistory(Duration age) {
    keepFor = Objects.requireNonNull(age);
    return this;
  }

  /**
   * Adds a node that must have the data first. It is asked only while a sync runs.
   *
   * @param peer its peer ID, or an address that ends with {@code /p2p/} and that ID
   */
  public RetentionBuilder keeper(String peer) {
    keepers.add(peer);
    return this;
  }

  /** Requires the confirmations of this many keepers, instead of all. */
  public RetentionBuilder confirmations(int count) {
    require(count > 0, "at least one keeper must confirm");
    confirmations = count;
    return this;
  }

  /** Also waits until this source connector of a keeper has delivered the data to Kafka. */
  public RetentionBuilder connector(String name) {
    require(!name.isBlank(), "the connector needs a name");
    connector = name;
    return this;
  }

  /** Agrees that other nodes, whose keeper this database is, cannot fetch back what it removes. */
  public RetentionBuilder acceptLimits() {
    options.add(Option.ACCEPT_LIMITS);
    return this;
  }

  /**
   * Loses unconfirmed data at the size limit, instead of rejecting writes. Without a keeper, every
   * rule loses them.
   */
  public RetentionBuilder dropUnconfirmed() {
    options.add(Option.DROP_UNCONFIRMED);
    return this;
  }

  /** Promises that no evicted document or key is written again, so that all markers can expire. */
  public RetentionBuilder writeOnce() {
    options.add(Option.WRITE_ONCE);
    return this;
  }

  /**
   * Returns what the policy would remove, and changes nothing. Waits for the keepers.
   *
   * @throws DefraException if the policy is incomplete, or does not fit the collection
   */
  public RetentionStatus preview() {
    return target.preview(collection, build());
  }

  /**
   * Replaces the policy of the collection. It is stored, and enforced in the background.
   *
   * @throws DefraException if the policy is incomplete, or does not fit the collection
   */
  public void apply() {
    target.set(collection, build());
  }

  private RetentionPolicy build() {
    require(
        connector.isEmpty() || !keepers.isEmpty(), "a connector needs the keeper that it reads");
    return new RetentionPolicy(
        evictAfter,
        filter,
        maxBytes,
        keepCommits,
        keepFor,
        keepers,
        confirmations,
        connector,
        options);
  }

  private static void require(boolean isValid, String message) {
    if (!isValid) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, message);
    }
  }
}
