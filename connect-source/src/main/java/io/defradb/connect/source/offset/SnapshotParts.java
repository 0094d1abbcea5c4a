package io.defradb.connect.source.offset;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a snapshot in a Kafka source offset: ranges of DocIDs, each with the change feed
 * position at which it was read, so that streaming can skip changes already published. The ranges,
 * called parts, are in DocID order. Each contains the documents after the previous part, up to and
 * including its last DocID, as of its own {@code seq}. An uninterrupted snapshot has one part. The
 * text is {@code seq:lastDocID,…}; the open or last part has no last DocID and contains the rest.
 *
 * @param former documents sent before {@code defradb.shards} was changed, which are in no part
 */
public record SnapshotParts(List<Part> parts, List<FormerShard> former) {
  public static final SnapshotParts NONE = new SnapshotParts(List.of());

  public record Part(long seq, String lastDocId) {
    boolean holds(String docId) {
      return lastDocId.isEmpty() || docId.compareTo(lastDocId) <= 0;
    }
  }

  public SnapshotParts {
    parts = List.copyOf(parts);
    former = List.copyOf(former);
  }

  public SnapshotParts(List<Part> parts) {
    this(parts, List.of());
  }

  public boolean isEmpty() {
    return parts.isEmpty() && former.isEmpty();
  }

  /** Returns where streaming begins: the position of the first part; 0 = none. */
  public long firstSeq() {
    return seqs().min().orElse(0);
  }

  /** Returns the position after which the parts are no longer relevant. */
  public long lastSeq() {
    return seqs().max().orElse(0);
  }

  private LongStream seqs() {
    return Stream.concat(parts.stream(), former.stream().flatMap(each -> each.parts().stream()))
        .mapToLong(Part::seq);
  }

  /** Returns whether the snapshot contained the document including this entry. */
  public boolean covers(String docId, long seq) {
    return seq <= seqOf(docId);
  }

  /** Returns the position of the part that contains a document; 0 = none. */
  public long seqOf(String docId) {
    Part part = formerPartOf(docId);
    part = part == null ? partOf(parts, docId) : part;
    return part == null ? 0 : part.seq();
  }

  /** Returns whether the document was sent before {@code defradb.shards} was changed. */
  public boolean isSentBefore(String docId) {
    return formerPartOf(docId) != null;
  }

  private @Nullable Part formerPartOf(String docId) {
    for (FormerShard each : former) {
      Part part = each.partOf(docId);
      if (part != null) {
        return part;
      }
    }
    return null;
  }

  static @Nullable Part partOf(List<Part> parts, String docId) {
    for (Part part : parts) {
      if (part.holds(docId)) {
        return part;
      }
    }
    return null;
  }

  /** Ends the open part at {@code lastDocId} and opens one at {@code seq}. */
  public SnapshotParts resumed(String lastDocId, long seq) {
    List<Part> more = new ArrayList<>(endedAt(lastDocId).parts);
    more.add(new Part(seq, ""));
    return new SnapshotParts(more, former);
  }

  /**
   * Ends the open part.
   *
   * @param lastDocId last document that was read; empty = none
   */
  SnapshotParts endedAt(String lastDocId) {
    List<Part> ended = new ArrayList<>(parts);
    if (!ended.isEmpty()) {
      Part open = ended.remove(ended.size() - 1);
      if (!lastDocId.isEmpty()) {
        ended.add(new Part(open.seq(), lastDocId));
      }
    }
    return new SnapshotParts(ended, former);
  }

  /** Returns the parts after the feed was read up to {@code seq}. */
  SnapshotParts readTo(long seq) {
    LongUnaryOperator later = before -> Math.max(before, seq);
    return new SnapshotParts(
        parts.isEmpty() ? List.of(new Part(seq, "")) : map(parts, later),
        former.stream().map(each -> each.map(later)).toList());
  }

  /** Returns the same parts with other positions. */
  SnapshotParts map(LongUnaryOperator seq) {
    return new SnapshotParts(map(parts, seq), former.stream().map(each -> each.map(seq)).toList());
  }

  static List<Part> map(List<Part> parts, LongUnaryOperator seq) {
    return parts.stream()
        .map(part -> new Part(seq.applyAsLong(part.seq()), part.lastDocId()))
        .toList();
  }

  public static SnapshotParts startedAt(long seq) {
    return new SnapshotParts(List.of(new Part(seq, "")));
  }

  static String toText(List<Part> parts) {
    var text = new StringBuilder();
    for (Part part : parts) {
      text.append(text.isEmpty() ? "" : ",")
          .append(part.seq())
          .append(':')
          .append(part.lastDocId());
    }
    return text.toString();
  }

  static SnapshotParts parse(String text) {
    List<Part> parts = new ArrayList<>();
    for (String part : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      int colon = part.indexOf(':');
      if (colon < 1) {
        throw new IllegalArgumentException("parts of a snapshot are written seq:lastDocID");
      }
      parts.add(new Part(Long.parseLong(part.substring(0, colon)), part.substring(colon + 1)));
    }
    return new SnapshotParts(parts);
  }
}
