package io.defradb.connect.source.offset;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;

/**
 * The facts about a source partition's earlier events that each offset passes on to the next.
 *
 * @param supersedes the partitions with other shard counts that this one has replaced, in the
 *     format of {@link Resharding}
 * @param isTranslated whether earlier events of the partition came from another hub
 * @param completeAfter the sequence number after which no document and no value was omitted; 0 =
 *     since a full snapshot
 * @param isSealed whether the source has itself reached the position, so that no erasure before it
 *     was skipped; false in an offset that an operator has written
 * @param derivedFeeds the IDs under which feeds are published
 * @param hasEvicted whether a node has ever reported that the collection evicts documents
 * @param revision the state of the collection that the events have reached
 * @param view the conditions under which the events were sent
 * @param sweptAt the position of the last repeated snapshot if it was complete; otherwise 0
 */
public record Lineage(
    String supersedes,
    boolean isTranslated,
    long completeAfter,
    boolean isSealed,
    DerivedFeeds derivedFeeds,
    boolean hasEvicted,
    Revision revision,
    View view,
    long sweptAt) {
  /** The lineage of an offset about whose past nothing is known. */
  public static final Lineage NONE =
      new Lineage(
          "",
          false,
          SourceOffset.INCOMPLETE,
          false,
          DerivedFeeds.NONE,
          false,
          Revision.UNKNOWN,
          View.UNKNOWN,
          0);

  private static final String DERIVED_FEEDS = "derivedFeeds";
  private static final String EVICTED = "evicted";
  private static final String REVISION = "revision";
  private static final String VIEW = "view";
  private static final String SWEPT_AT = "sweptAt";

  public Lineage superseding(String sourcePartitions) {
    return new Lineage(
        sourcePartitions,
        isTranslated,
        completeAfter,
        isSealed,
        derivedFeeds,
        hasEvicted,
        revision,
        view,
        sweptAt);
  }

  /** Returns a sealed lineage. */
  public Lineage withCompleteAfter(long after) {
    return new Lineage(
        supersedes, isTranslated, after, true, derivedFeeds, hasEvicted, revision, view, sweptAt);
  }

  public Lineage unsealed() {
    return new Lineage(
        supersedes,
        isTranslated,
        SourceOffset.INCOMPLETE,
        false,
        derivedFeeds,
        hasEvicted,
        revision,
        view,
        sweptAt);
  }

  public Lineage with(DerivedFeeds feeds) {
    return new Lineage(
        supersedes,
        isTranslated,
        completeAfter,
        isSealed,
        feeds,
        hasEvicted,
        revision,
        view,
        sweptAt);
  }

  public Lineage with(Revision other) {
    return new Lineage(
        supersedes,
        isTranslated,
        completeAfter,
        isSealed,
        derivedFeeds,
        hasEvicted,
        other,
        view,
        sweptAt);
  }

  public Lineage with(View other) {
    return new Lineage(
        supersedes,
        isTranslated,
        completeAfter,
        isSealed,
        derivedFeeds,
        hasEvicted,
        revision,
        other,
        sweptAt);
  }

  /** Returns the lineage after the end marker of a snapshot. */
  public Lineage after(SourceOffset.Mark end) {
    return new Lineage(
        supersedes,
        isTranslated,
        completeAfter,
        isSealed,
        derivedFeeds,
        hasEvicted,
        revision,
        view,
        end.isComplete() ? end.seq() : 0);
  }

  /** Returns the lineage after a node has reported whether the collection evicts. */
  public Lineage evicting(boolean evicts) {
    return new Lineage(
        supersedes,
        isTranslated,
        completeAfter,
        isSealed,
        derivedFeeds,
        hasEvicted || evicts,
        revision,
        view,
        sweptAt);
  }

  /** Returns the facts that outlast a new start of the partition. */
  public Lineage restarted() {
    return NONE.superseding(supersedes).with(derivedFeeds).evicting(hasEvicted).with(view);
  }

  /** Returns the lineage in another hub's feed, where sequence numbers mean something else. */
  Lineage translated() {
    long after = completeAfter == 0 ? 0 : SourceOffset.INCOMPLETE;
    return new Lineage(
        supersedes,
        true,
        after,
        isSealed,
        derivedFeeds,
        hasEvicted,
        revision.atOtherHub(),
        view,
        0);
  }

  /** Returns the lineage of a partition that has documents of both partitions. */
  Lineage merge(Lineage other) {
    return new Lineage(
        "",
        isTranslated || other.isTranslated,
        Math.max(completeAfter, other.completeAfter),
        isSealed && other.isSealed,
        derivedFeeds.merge(other.derivedFeeds),
        hasEvicted || other.hasEvicted,
        revision.merge(other.revision),
        view.merge(other.view),
        Math.max(sweptAt, other.sweptAt));
  }

  /** Adds the entries to a map that has the position of an offset. */
  void addTo(Map<String, Object> map) {
    if (!supersedes.isEmpty()) {
      map.put(SourceOffset.SUPERSEDES, supersedes);
    }
    if (isTranslated) {
      map.put(SourceOffset.TRANSLATED, true);
    }
    if (isSealed) {
      map.put(SourceOffset.COMPLETE_AFTER, completeAfter + checksum(map));
    }
    if (!derivedFeeds.equals(DerivedFeeds.NONE)) {
      map.put(DERIVED_FEEDS, derivedFeeds.toText());
    }
    if (hasEvicted) {
      map.put(EVICTED, true);
    }
    if (revision.isKnown()) {
      map.put(REVISION, revision.toText());
    }
    if (!view.equals(View.UNKNOWN)) {
      map.put(VIEW, view.toText());
    }
    if (sweptAt > 0) {
      map.put(SWEPT_AT, sweptAt);
    }
  }

  static Lineage parse(Map<String, ?> map) {
    var lineage =
        new Lineage(
            map.get(SourceOffset.SUPERSEDES) instanceof String text ? text : "",
            Boolean.TRUE.equals(map.get(SourceOffset.TRANSLATED)),
            SourceOffset.INCOMPLETE,
            false,
            map.get(DERIVED_FEEDS) instanceof String text
                ? DerivedFeeds.parse(text)
                : DerivedFeeds.NONE,
            Boolean.TRUE.equals(map.get(EVICTED)),
            map.get(REVISION) instanceof String text ? Revision.parse(text) : Revision.UNKNOWN,
            map.get(VIEW) instanceof String text ? View.parse(text) : View.UNKNOWN,
            map.get(SWEPT_AT) instanceof Number seq ? seq.longValue() : 0);
    return map.get(SourceOffset.COMPLETE_AFTER) instanceof String text
            && text.endsWith(checksum(map))
        ? lineage.withCompleteAfter(Long.parseLong(text.substring(0, text.indexOf('@'))))
        : lineage;
  }

  /**
   * Returns a suffix that ties {@link #completeAfter} to its position, so that it is void in an
   * offset that an operator has altered.
   */
  private static String checksum(Map<String, ?> map) {
    var crc = new CRC32();
    for (String key :
        List.of(
            SourceOffset.FEED_ID,
            SourceOffset.SEQ,
            SourceOffset.INDEX,
            SourceOffset.PARTS,
            SourceOffset.LAST_DOC_ID,
            SourceOffset.FORMER)) {
      crc.update((map.get(key) + "/").getBytes(StandardCharsets.UTF_8));
    }
    return "@" + Long.toHexString(crc.getValue());
  }
}
