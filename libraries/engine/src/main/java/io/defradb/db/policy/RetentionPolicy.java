package io.defradb.db.policy;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a node removes of one collection, and who must have it first. See {@code
 * docs/reference/retention.md}.
 *
 * @param evictAfter the time since a document's last change after which it is evicted; {@code null}
 *     = age evicts nothing
 * @param filter limits evictions to the documents that match these JSON conditions; empty = all.
 *     Without an age and a size, all matching documents are evicted
 * @param maxBytes the disk space of the collection; 0 = unlimited
 * @param keepCommits the number of commits that a document keeps at least; 0 = no such rule
 * @param keepFor the time for which a document keeps its commits at least; {@code null} = no such
 *     rule
 * @param keepers the peer IDs of the keepers, or addresses that end with them
 * @param confirmations the number of keepers that must confirm; 0 = all
 * @param connector the source connector, of this node or a keeper, that must have delivered the
 *     data; empty = none
 */
@PublicApi
public record RetentionPolicy(
    @Nullable Duration evictAfter,
    String filter,
    long maxBytes,
    int keepCommits,
    @Nullable Duration keepFor,
    List<String> keepers,
    int confirmations,
    String connector,
    Set<Option> options) {
  private static final long BYTES_MIN = 1_000_000;
  private static final int KEEPERS_MAX = 16;
  private static final Duration AGE_MAX = Duration.ofDays(36_525);

  /** The choices that an operator must make explicitly. The ordinals are stored. */
  public enum Option {
    /** Kafka may have the only copy. */
    ACCEPT_LIMITS,
    /**
     * Data that nobody has confirmed may be lost: at the size limit, or by every rule if the policy
     * names neither keeper nor connector.
     */
    DROP_UNCONFIRMED,
    /** No key or document is written again after its eviction, so all markers may expire. */
    WRITE_ONCE
  }

  /** Validates the policy. Throws INVALID_ARGUMENT. */
  public RetentionPolicy {
    keepers = List.copyOf(keepers);
    options = Set.copyOf(options);
    require(
        evictAfter != null
            || !filter.isEmpty()
            || maxBytes != 0
            || keepCommits != 0
            || keepFor != null,
        "a retention policy needs an age, a filter, a size or a length of history");
    require(isAge(evictAfter) && isAge(keepFor), "an age must be between 0 and 100 years");
    require(keepCommits >= 0, "the number of commits must not be negative");
    require(maxBytes == 0 || maxBytes >= BYTES_MIN, "the size must be at least 1 MB");
    require(keepers.size() <= KEEPERS_MAX, "a policy has at most " + KEEPERS_MAX + " keepers");
    require(
        confirmations >= 0 && confirmations <= keepers.size(),
        "the number of confirmations exceeds that of the keepers");
    if (keepers.isEmpty()) {
      require(
          !connector.isEmpty() || options.contains(Option.DROP_UNCONFIRMED),
          "name a keeper or a connector that must have the data first, or choose drop-unconfirmed to lose them");
      require(
          connector.isEmpty() || options.contains(Option.ACCEPT_LIMITS),
          "without a keeper, only Kafka has what this node removes: queries, snapshots, backups and peers no longer get it. Choose accept-limits to agree");
    }
  }

  private static boolean isAge(@Nullable Duration age) {
    return age == null || (!age.isNegative() && age.compareTo(AGE_MAX) <= 0);
  }

  private static void require(boolean isValid, String message) {
    if (!isValid) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, message);
    }
  }

  /** Returns whether whole documents are removed. */
  public boolean evicts() {
    return evictAfter != null || !filter.isEmpty() || maxBytes > 0;
  }

  /** Returns whether a keeper or a connector must have the data first. */
  public boolean isConfirmed() {
    return !keepers.isEmpty() || !connector.isEmpty();
  }

  /**
   * Returns whether a node with this policy can be the keeper of other nodes, because it removes
   * only what Kafka has.
   */
  public boolean canKeep() {
    return !connector.isEmpty() && !options.contains(Option.DROP_UNCONFIRMED);
  }

  /** Returns the number of keepers that must confirm. */
  public int quorum() {
    return confirmations == 0 ? keepers.size() : confirmations;
  }

  /** Returns why a collection cannot have this policy; empty if it can. */
  public Optional<String> findMismatch(CollectionVersion collection) {
    if (evicts() && collection.indexes().stream().anyMatch(IndexDescription::isUnique)) {
      return Optional.of(EvictionLimits.UNIQUE_INDEX);
    }
    return unsupported(collection);
  }

  /** Returns why nothing can be removed from a collection; empty if it can. */
  public static Optional<String> unsupported(CollectionVersion collection) {
    if (collection.isView()) {
      return Optional.of("a view has no documents of its own");
    }
    return collection.isBranchable()
        ? Optional.of(
            "the history of a branchable collection links to all its commits, so only dropping the collection removes them")
        : Optional.empty();
  }
}
