package io.defradb.db.feed;

import io.defradb.db.feed.Deliveries.Delivered;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Encodes the stored registration of a feed consumer. Strings are those of {@link
 * DataOutputStream#writeUTF}.
 *
 * <pre>
 * seq(8), expiry in epoch milliseconds(8), and with a report:
 * connector, feedId, shardCount(4), count(4) * shard(4),
 * count(4) * (collection, afterSeq(8), throughSeq(8), blockingReason)
 * </pre>
 */
final class FeedConsumerCodec {
  private FeedConsumerCodec() {}

  static byte[] encode(FeedConsumer consumer) {
    var bytes = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(bytes)) {
      out.writeLong(consumer.seq());
      out.writeLong(consumer.expires().toEpochMilli());
      DeliveryReport report = consumer.report();
      if (report != null) {
        write(report, out);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  static FeedConsumer decode(String name, byte[] value) {
    try (var in = new DataInputStream(new ByteArrayInputStream(value))) {
      return new FeedConsumer(
          name,
          in.readLong(),
          Instant.ofEpochMilli(in.readLong()),
          in.available() == 0 ? null : read(in));
    } catch (IOException e) {
      throw new DefraException(ErrorCode.CORRUPT, "a feed consumer is truncated", e);
    }
  }

  private static void write(DeliveryReport report, DataOutputStream out) throws IOException {
    out.writeUTF(report.connector());
    out.writeUTF(report.feedId());
    out.writeInt(report.shardCount());
    out.writeInt(report.shards().size());
    for (int shard : report.shards()) {
      out.writeInt(shard);
    }
    out.writeInt(report.collections().size());
    for (Map.Entry<String, Delivered> collection : report.collections().entrySet()) {
      out.writeUTF(collection.getKey());
      out.writeLong(collection.getValue().afterSeq());
      out.writeLong(collection.getValue().throughSeq());
      out.writeUTF(collection.getValue().blockingReason());
    }
  }

  private static DeliveryReport read(DataInputStream in) throws IOException {
    String connector = in.readUTF();
    String feedId = in.readUTF();
    int shardCount = in.readInt();
    Set<Integer> shards = new HashSet<>();
    for (int left = in.readInt(); left > 0; left--) {
      shards.add(in.readInt());
    }
    Map<String, Delivered> collections = new HashMap<>();
    for (int left = in.readInt(); left > 0; left--) {
      collections.put(in.readUTF(), new Delivered(in.readLong(), in.readLong(), in.readUTF()));
    }
    return new DeliveryReport(connector, feedId, shardCount, shards, collections);
  }
}
