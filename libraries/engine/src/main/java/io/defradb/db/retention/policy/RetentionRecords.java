package io.defradb.db.retention.policy;

import io.defradb.db.Transaction;
import io.defradb.db.keys.ColumnFamilies;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSource;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.WriteBatch;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the retention policy of one collection, and its progress. The records end with
 * the collection.
 */
public final class RetentionRecords {
  private static final Codec<Integer> SHORT_ID =
      Codec.VARINT.map(Long::intValue, Integer::longValue);
  private static final LocalTable<Integer, RetentionPolicy> POLICY =
      LocalTable.of(
          RecordKind.RETENTION_POLICY,
          SHORT_ID,
          new Codec<>(PolicyCodec::write, PolicyCodec::read));
  private static final LocalTable<Integer, List<String>> KEEPERS = state('k', Codec.TEXTS);
  private static final LocalTable<Integer, List<String>> FAILED_KEEPERS = state('x', Codec.TEXTS);
  private static final LocalTable<Integer, String> AWAITED = state('n', Codec.TEXT);
  private static final LocalTable<Integer, String> READABLE = state('r', Codec.TEXT);
  private static final LocalTable<Integer, Boolean> KEEPER_MARK = state('c', Codec.EMPTY);
  private static final LocalTable<Integer, Bytes> PROMISES = state('m', Codec.BYTES);
  private static final LocalTable<Integer, HubExpiry> HUB_EXPIRY =
      state('e', Codec.ofBytes(HubExpiry::encode, it -> new HubExpiry(new ByteSource(it))));
  private static final LocalTable<Integer, List<Witness>> WITNESSES =
      state('s', new Codec<>(Witness::write, Witness::read).list());

  private static final LocalTable<Integer, List<Witness>> RELEASED =
      state('z', new Codec<>(Witness::write, Witness::read).list());

  /** Why and how often the confirmations have become void. Format 2 has only the cause. */
  private static final LocalTable<Integer, Map.Entry<String, Long>> VOID =
      state(
          'a',
          Codec.TEXT.and(
              new Codec<>(Codec.VARINT.writer(), in -> in.isAtEnd() ? 1L : in.varint())));

  private static final int KEEPERS_MAX = 32;

  /** The stored numbers. */
  public enum Figure {
    EVICTED_DOCUMENTS('E'),
    CUT_COMMITS('C'),
    DROPPED_DOCUMENTS('D'),
    /** The number of markers that expire first. A large marker counts several times. */
    EXPIRING_MARKERS('M'),
    /** The number of lasting markers. A large marker counts several times. */
    LASTING_MARKERS('P'),
    /** The time, in epoch seconds, up to which lasting markers have expired. */
    LASTING_EXPIRED_UNTIL('K'),
    /** The number of fingerprints of cut blocks. */
    FINGERPRINTS('N'),
    /** The time, in epoch seconds, up to which documents were evicted that have no marker. */
    UNMARKED_UNTIL('U'),
    /** The last log entry of the documents whose markers have expired. */
    UNMARKED_SEQ('Y'),
    /** One more than the {@link #UNMARKED_UNTIL} at which a pull was last caught up. */
    UNMARKED_WHEN_PULLED('X'),
    /** The time of the last truncation, in epoch seconds. */
    TRUNCATED_AT('T'),
    /** The number of transactions of all truncations. Each voids this node's confirmations. */
    TRUNCATION_STEPS('S'),
    /** The number of markers whose documents no keeper had at the last audit. */
    MISSING_DOCUMENTS('L'),
    /** The time, in epoch seconds, at which the keepers began to show this node other documents. */
    READABLE_SINCE('R'),
    /** The time, in epoch seconds, at which this node has left its hubs; 0 after the next audit. */
    MOVED_AT('G'),
    /** The fewest confirmations of an eviction that has not needed all keepers; 0 without one. */
    FEWEST_COPIES('F'),
    /** How often the promises of the keepers have become void. */
    VOID_PROMISES('O'),
    /** The time of the last eviction, cut or truncation, in epoch microseconds. */
    REMOVED_AT('V'),
    /** The time at which the policy was last changed, in epoch microseconds. */
    POLICY_SET_AT('W'),
    /** The estimated bytes of a collection with a size limit. */
    SIZE('B'),
    /** The log position of that estimate. */
    SIZE_SEQ('Q'),
    /** The bytes that were added and removed between the last scan and that estimate. */
    SIZE_DRIFT('H'),
    /** The {@link #REMOVED_AT} that the estimate includes. A later removal voids it. */
    SIZE_REMOVED_AT('J');

    private final char tag;

    Figure(char tag) {
      this.tag = tag;
    }

    private LocalTable<Integer, Long> table() {
      return LocalTable.of(RecordKind.RETENTION_FIGURE, tag, SHORT_ID, Codec.VARINT);
    }
  }

  private final LocalState local;
  private final int shortId;

  public RetentionRecords(Transaction transaction, CollectionVersion collection) {
    this(transaction.local(), transaction.catalog().shortId(collection.collectionId()));
  }

  public RetentionRecords(LocalState local, int shortId) {
    this.local = local;
    this.shortId = shortId;
  }

  /** Returns whether any collection has had a policy that was not removed. */
  public static boolean hasPolicies(LocalState local) {
    return !POLICY.isEmpty(local);
  }

  public @Nullable RetentionPolicy policy() {
    return POLICY.get(local, shortId).orElse(null);
  }

  /** Returns when the policy was last changed; the epoch if that is not recorded. */
  public Instant policySetAt() {
    return time(Figure.POLICY_SET_AT);
  }

  /** Returns whether a document that this node does not know can be one that it has changed. */
  public boolean hasLastingExpired() {
    return get(Figure.LASTING_EXPIRED_UNTIL) > get(Figure.TRUNCATED_AT);
  }

  /** Replaces the policy; {@code null} removes it. Its keepers join those of earlier policies. */
  public void setPolicy(@Nullable RetentionPolicy policy) {
    if (policy == null) {
      POLICY.delete(local, shortId);
      return;
    }
    voidUnlessKept(currentKeepers(), policy.keepers());
    POLICY.put(local, shortId, policy);
    putKeepers(Stream.concat(policy.keepers().stream(), keepers().stream()).toList());
  }

  /**
   * Replaces all keepers, also those of earlier policies.
   *
   * @param awaited why no keeper's confirmation is enough yet; empty if nothing is awaited
   */
  public void replaceKeepers(List<String> keepers, String awaited) {
    voidUnlessKept(keepers(), keepers);
    putKeepers(keepers);
    if (awaited.isEmpty()) {
      AWAITED.delete(local, shortId);
    } else {
      AWAITED.put(local, shortId, awaited);
    }
  }

  /**
   * Records a move to another group, if all keepers that are about to be replaced are still hubs.
   * Confirmations that are void already prove nothing about these hubs.
   */
  public void noteMove(List<String> nextKeepers, List<String> hubs, long epochSecond) {
    List<String> gone = idsWithout(keepers(), nextKeepers);
    if (!gone.isEmpty() && idsWithout(gone, hubs).isEmpty() && voidCount() == 0) {
      set(Figure.MOVED_AT, epochSecond);
    }
  }

  /** Records the filter of the documents that the keepers show to this node. */
  public void setReadable(String filter, long epochSecond) {
    if (readable().filter(before -> !before.equals(filter)).isPresent()) {
      set(Figure.READABLE_SINCE, epochSecond);
    }
    READABLE.put(local, shortId, filter);
  }

  /** Returns the filter that {@link #setReadable} has recorded; empty outside a fleet. */
  public Optional<String> readable() {
    return READABLE.get(local, shortId);
  }

  private void putKeepers(List<String> keepers) {
    Set<String> ids = new HashSet<>();
    KEEPERS.put(
        local,
        shortId,
        keepers.stream().filter(it -> ids.add(peerId(it))).limit(KEEPERS_MAX).toList());
  }

  private void voidUnlessKept(List<String> before, List<String> after) {
    List<String> removed = idsWithout(before, after);
    if (!removed.isEmpty()) {
      voidConfirmations("a keeper was removed");
      if (get(Figure.MOVED_AT) == 0) {
        noteFailedKeepers(removed);
      }
    }
  }

  private static List<String> idsWithout(List<String> keepers, List<String> others) {
    List<String> ids = others.stream().map(RetentionRecords::peerId).toList();
    return keepers.stream().map(RetentionRecords::peerId).filter(id -> !ids.contains(id)).toList();
  }

  private static String peerId(String keeper) {
    return keeper.substring(keeper.lastIndexOf('/') + 1);
  }

  /** Returns whether a policy or a fleet has ever named the keepers, even if none is left. */
  public boolean hasHadKeepers() {
    return KEEPERS.contains(local, shortId);
  }

  /** Returns the keepers of the policy, or without a policy those of the earlier ones. */
  public List<String> currentKeepers() {
    RetentionPolicy policy = policy();
    return policy == null ? keepers() : policy.keepers();
  }

  /**
   * Returns why nothing is confirmed before a further keeper is named; empty if none is awaited.
   */
  public String awaitedKeeper() {
    return AWAITED.get(local, shortId).orElse("");
  }

  /**
   * Returns the keepers of the current policy and of earlier policies, which have what this node
   * has removed.
   */
  public List<String> keepers() {
    return texts(KEEPERS);
  }

  /** Records that the keepers must confirm the evicted documents again. */
  public void voidConfirmations(String cause) {
    add(Figure.VOID_PROMISES, 1);
    VOID.put(local, shortId, Map.entry(cause, voidCount() + 1));
  }

  /** Returns the promises that hold for a policy. */
  public Promises promises(RetentionPolicy policy, CollectionVersion collection) {
    String basis =
        String.join(
            " ",
            Long.toString(get(Figure.VOID_PROMISES)),
            idsWithout(policy.keepers(), List.of()).stream().sorted().toList().toString(),
            policy.connector(),
            policy.filter().isEmpty() ? "" : collection.versionId() + policy.filter());
    return new Promises(
        basis,
        PROMISES.get(local, shortId).map(it -> new ByteSource(it.unsafeArray())).orElse(null));
  }

  public void setPromises(Promises promises) {
    PROMISES.put(local, shortId, Bytes.wrap(promises.encode()));
  }

  public HubExpiry hubExpiry() {
    return HUB_EXPIRY.get(local, shortId).orElseGet(() -> new HubExpiry(null));
  }

  public void setHubExpiry(HubExpiry expiry) {
    HUB_EXPIRY.put(local, shortId, expiry);
  }

  /** Replaces the witness of a keeper, unless an audit is to ask for it. */
  public void setWitness(Witness witness) {
    Map<String, Witness> all = new LinkedHashMap<>();
    Stream.of(witnessesOfFailed(), List.of(witness), witnesses())
        .flatMap(List::stream)
        .limit(KEEPERS_MAX)
        .forEach(it -> all.putIfAbsent(it.keeper(), it));
    WITNESSES.put(local, shortId, List.copyOf(all.values()));
  }

  /** Returns the witnesses of the keepers that have lost documents, or were removed. */
  public List<Witness> witnessesOfFailed() {
    List<String> failed = texts(FAILED_KEEPERS);
    return witnesses().stream().filter(it -> failed.contains(it.keeper())).toList();
  }

  private List<Witness> witnesses() {
    return WITNESSES.get(local, shortId).orElse(List.of());
  }

  /** Returns the lost states whose markers were released, and which may still reach a keeper. */
  public List<Witness> released() {
    return RELEASED.get(local, shortId).orElse(List.of());
  }

  /** Replaces {@link #released}. */
  public void setReleased(List<Witness> states) {
    if (states.isEmpty()) {
      RELEASED.delete(local, shortId);
    } else {
      RELEASED.put(local, shortId, states);
    }
  }

  /** Sets a figure unless it is greater already. */
  public void raise(Figure figure, long value) {
    set(figure, Math.max(get(figure), value));
  }

  /** Records an eviction by a policy. */
  public void noteEviction(RetentionPolicy policy) {
    long fewest = get(Figure.FEWEST_COPIES);
    if (policy.quorum() < policy.keepers().size() && (fewest == 0 || policy.quorum() < fewest)) {
      set(Figure.FEWEST_COPIES, policy.quorum());
    }
  }

  /** Records the peer IDs of keepers that have lost documents, or were removed with them. */
  public void noteFailedKeepers(List<String> ids) {
    if (get(Figure.FEWEST_COPIES) > 0) {
      FAILED_KEEPERS.put(
          local,
          shortId,
          Stream.concat(texts(FAILED_KEEPERS).stream(), ids.stream()).distinct().toList());
    }
  }

  /** Records that an audit has asked for the witnesses of the failed keepers. */
  public void clearFailedKeepers() {
    FAILED_KEEPERS.delete(local, shortId);
  }

  /** Returns how often the confirmations have become void since the last audit. */
  public long voidCount() {
    return VOID.get(local, shortId).map(Map.Entry::getValue).orElse(0L);
  }

  /** Records that all evicted documents were examined. */
  public void endVoid() {
    VOID.delete(local, shortId);
    Figure.MOVED_AT.table().delete(local, shortId);
  }

  /** Returns whether this node has confirmed documents to another node. */
  public boolean isKeeper() {
    return KEEPER_MARK.contains(local, shortId);
  }

  /** Returns the write that makes {@link #isKeeper} true. */
  public WriteBatch keeperMark() {
    return new WriteBatch().put(ColumnFamilies.LOCAL, KEEPER_MARK.storedKey(shortId), new byte[0]);
  }

  /** Returns a number; 0 if it was never set. */
  public long get(Figure figure) {
    return figure.table().get(local, shortId).orElse(0L);
  }

  /** Returns a figure in epoch microseconds; the epoch if it was never set. */
  public Instant time(Figure figure) {
    return Instant.EPOCH.plus(get(figure), ChronoUnit.MICROS);
  }

  public void setTime(Figure figure, Instant time) {
    set(figure, Math.max(1, time.getEpochSecond() * 1_000_000 + time.getNano() / 1_000));
  }

  public void set(Figure figure, long value) {
    figure.table().put(local, shortId, value);
  }

  public void add(Figure figure, long amount) {
    if (amount != 0) {
      set(figure, Math.max(0, get(figure) + amount));
    }
  }

  private List<String> texts(LocalTable<Integer, List<String>> table) {
    return table.get(local, shortId).orElse(List.of());
  }

  private static <V> LocalTable<Integer, V> state(char letter, Codec<V> values) {
    return LocalTable.of(RecordKind.RETENTION_STATE, letter, SHORT_ID, values);
  }
}
