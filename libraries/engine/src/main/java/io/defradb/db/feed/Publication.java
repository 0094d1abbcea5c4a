package io.defradb.db.feed;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Records that a source connector has published a collection in a topic, and how far it has
 * published the erasures there. Unlike the connector's lease, the record does not expire.
 *
 * @param obstacle the setting because of which erasures may miss the documents' keys; empty = none
 * @param derivedFeeds the feed IDs that the connector has derived, in its own format
 * @param erasedThrough for each shard, the log entry up to which erasures are published, or {@link
 *     #UNPUBLISHED}
 * @param settledThrough the log entry up to which no erasure waits for this topic
 * @param isReleased whether the connector was removed, and has not reported since
 * @param addressing a digest of the settings that decide the bytes of keys and the final topic
 * @param hasEvicted whether the connector has ever seen the collection evict, which a restored or
 *     replaced node does not know by itself
 */
public record Publication(
    String collection,
    String connector,
    String topic,
    String obstacle,
    String derivedFeeds,
    List<Long> erasedThrough,
    long settledThrough,
    boolean isReleased,
    String addressing,
    boolean hasEvicted) {
  /** The position of a shard of which nothing was published. */
  public static final long UNPUBLISHED = -1;

  private static final int CHARS_MAX = 2_000;

  public Publication {
    erasedThrough = List.copyOf(erasedThrough);
    if (Stream.of(topic, obstacle, derivedFeeds, addressing)
        .anyMatch(text -> text.length() > CHARS_MAX)) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the texts of a publication can have at most 2000 characters");
    }
  }

  /** Returns whether the erasures up to a log entry no longer wait for this topic. */
  public boolean hasErased(long seq) {
    return seq <= settledThrough || (obstacle.isEmpty() && seq <= lowestPosition());
  }

  /** Returns whether this is an earlier record, with the same or further positions. */
  boolean continues(Publication earlier) {
    return key().equals(earlier.key())
        && isReleased == earlier.isReleased
        && lowestPosition() >= earlier.lowestPosition();
  }

  long lowestPosition() {
    return erasedThrough.stream()
        .filter(seq -> seq != UNPUBLISHED)
        .min(Long::compare)
        .orElse(UNPUBLISHED);
  }

  /** Returns the record after a task's report, which has positions for the task's shards only. */
  Publication updatedBy(Publication report) {
    int count = report.erasedThrough.size();
    List<Long> positions =
        new ArrayList<>(
            count == erasedThrough.size()
                ? erasedThrough
                : Collections.nCopies(count, lowestPosition()));
    for (int shard = 0; shard < count; shard++) {
      positions.set(shard, Math.max(positions.get(shard), report.erasedThrough.get(shard)));
    }
    String feeds = report.derivedFeeds.isEmpty() ? derivedFeeds : report.derivedFeeds;
    return new Publication(
        collection,
        connector,
        topic,
        obstacle,
        feeds,
        positions,
        settledThrough,
        false,
        addressing,
        hasEvicted || report.hasEvicted);
  }

  Publication released(long seq) {
    return new Publication(
        collection,
        connector,
        topic,
        obstacle,
        derivedFeeds,
        erasedThrough,
        seq,
        true,
        addressing,
        hasEvicted);
  }

  Bytes key() {
    var out = new ByteSink().text(collection).text(connector).text(topic).text(obstacle);
    return Bytes.wrap((addressing.isEmpty() ? out : out.text(addressing)).toBytes());
  }

  byte[] value() {
    var out = new ByteSink().text(derivedFeeds).varint(erasedThrough.size());
    erasedThrough.forEach(seq -> out.varint(seq + 1));
    return out.varint(settledThrough).bool(isReleased).bool(hasEvicted).toBytes();
  }

  static Publication decode(Bytes key, byte[] value) {
    var name = new ByteSource(key.unsafeArray());
    var in = new ByteSource(value);
    return new Publication(
        name.text(),
        name.text(),
        name.text(),
        name.text(),
        in.text(),
        in.list(each -> each.varint() - 1),
        in.varint(),
        in.bool(),
        name.isAtEnd() ? "" : name.text(),
        !in.isAtEnd() && in.bool());
  }
}
