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
 */
public record Lineage(String supersedes, boolean isTranslated, long completeAfter) {
  /** The lineage of an offset about whose past nothing is known. */
  public static final Lineage NONE = new Lineage("", false, SourceOffset.INCOMPLETE);

  public Lineage superseding(String sourcePartitions) {
    return new Lineage(sourcePartitions, isTranslated, completeAfter);
  }

  public Lineage withCompleteAfter(long after) {
    return new Lineage(supersedes, isTranslated, after);
  }

  /** Returns the lineage in another hub's feed, where sequence numbers mean something else. */
  Lineage translated() {
    return new Lineage(supersedes, true, completeAfter == 0 ? 0 : SourceOffset.INCOMPLETE);
  }

  /** Returns the lineage of a partition that has documents of both partitions. */
  Lineage merge(Lineage other) {
    return new Lineage(
        "", isTranslated || other.isTranslated, Math.max(completeAfter, other.completeAfter));
  }

  /** Adds the entries to a map that has the position of an offset. */
  void addTo(Map<String, Object> map) {
    if (!supersedes.isEmpty()) {
      map.put(SourceOffset.SUPERSEDES, supersedes);
    }
    if (isTranslated) {
      map.put(SourceOffset.TRANSLATED, true);
    }
    if (completeAfter != SourceOffset.INCOMPLETE) {
      map.put(SourceOffset.COMPLETE_AFTER, completeAfter + checksum(map));
    }
  }

  static Lineage parse(Map<String, ?> map) {
    return new Lineage(
        map.get(SourceOffset.SUPERSEDES) instanceof String text ? text : "",
        Boolean.TRUE.equals(map.get(SourceOffset.TRANSLATED)),
        map.get(SourceOffset.COMPLETE_AFTER) instanceof String text && text.endsWith(checksum(map))
            ? Long.parseLong(text.substring(0, text.indexOf('@')))
            : SourceOffset.INCOMPLETE);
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
