package io.defradb.connect.source.offset;

import io.defradb.connect.source.offset.SnapshotParts.Part;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The part of a Kafka source offset that records which documents were already published before the
 * shard count ({@code defradb.shards}) changed, for one of the old shards. As text: {@code
 * i/n=seq:lastDocID,…}.
 *
 * @param shard from 0 to {@code shards - 1}
 * @param parts as in {@link SnapshotParts}: the feed position up to which each document was sent
 */
public record FormerShard(long shard, long shards, List<Part> parts) {
  public FormerShard {
    parts = List.copyOf(parts);
  }

  /**
   * Returns the part with a document; {@code null} if it belongs to another shard or was not sent.
   */
  @Nullable Part partOf(String docId) {
    return SourcePartition.shardOf(docId, shards) == shard
        ? SnapshotParts.partOf(parts, docId)
        : null;
  }

  /**
   * Returns the documents that also belong to a shard of {@code sourcePartition}; {@code null} =
   * none.
   */
  @Nullable FormerShard within(SourcePartition sourcePartition) {
    long both =
        Math.multiplyExact(
            shards / SourcePartition.gcd(shards, sourcePartition.shards()),
            sourcePartition.shards());
    for (long i = shard; i < both; i += shards) {
      if (i % sourcePartition.shards() == sourcePartition.shard()) {
        return new FormerShard(i, both, parts);
      }
    }
    return null;
  }

  FormerShard map(LongUnaryOperator seq) {
    return new FormerShard(shard, shards, SnapshotParts.map(parts, seq));
  }

  static String toText(List<FormerShard> former) {
    List<String> texts = new ArrayList<>();
    for (FormerShard each : former) {
      texts.add(each.shard + "/" + each.shards + "=" + SnapshotParts.toText(each.parts));
    }
    return String.join(";", texts);
  }

  /** Parses the text. Throws {@code IllegalArgumentException} with the reason. */
  static List<FormerShard> parse(String text) {
    List<FormerShard> former = new ArrayList<>();
    for (String each : text.split(";", -1)) {
      String[] members = each.split("[/=]", 3);
      if (members.length < 3 || !each.matches("\\d{1,18}/[1-9]\\d{0,17}=.*")) {
        throw new IllegalArgumentException("former shards are written i/n=seq:lastDocID");
      }
      former.add(
          new FormerShard(
              Long.parseLong(members[0]),
              Long.parseLong(members[1]),
              SnapshotParts.parse(members[2]).parts()));
    }
    return former;
  }
}
