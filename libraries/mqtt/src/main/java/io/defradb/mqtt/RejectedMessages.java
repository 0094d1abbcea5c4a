package io.defradb.mqtt;

import io.defradb.db.LocalState;
import io.defradb.db.LocalState.Space;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountStore;
import io.defradb.db.account.Reason;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.fleet.mqtt.MqttIntake.Rejection;
import io.defradb.mqtt.mapping.Message;
import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Keeps the newest rejected messages, and counts all in the account of writes, as part of a
 * transaction. The format is in {@code docs/formats/mqtt.md}. Not thread-safe.
 */
final class RejectedMessages {
  static final int COUNT_MAX = 10_000;
  static final int PAYLOAD_BYTES_MAX = 64 << 10;
  private static final int BYTES_MAX = 16 << 20;
  private static final int REASON_CHARS_MAX = 1000;
  private static final byte[] TOTALS = {'t'};
  private static final byte[] MESSAGES = {'r'};

  private final LocalState local;
  private final AccountStore account;
  private long oldest;
  private long newest;
  private long count;
  private long bytes;

  RejectedMessages(Transaction transaction) {
    local = transaction.local();
    account = new AccountStore(transaction);
    byte[] totals = local.get(Space.MQTT, TOTALS);
    if (totals != null) {
      var in = new ByteSource(totals);
      oldest = in.varint();
      newest = in.varint();
      count = in.varint();
      bytes = in.varint();
    }
  }

  long count() {
    return count;
  }

  /** Returns the number of the last rejection; 0 = none. */
  long newest() {
    return newest;
  }

  /** Adds a message whose payload has had {@code size} bytes, and deletes the oldest for it. */
  void add(Message message, int size, String collection, String reason) {
    Bytes payload =
        message.payload().slice(0, Math.min(message.payload().length(), PAYLOAD_BYTES_MAX));
    put(
        new Rejection(
            ++newest, message.time(), message.topic(), collection, reason, payload, size));
    while (count > COUNT_MAX || bytes > BYTES_MAX) {
      remove(oldest++);
    }
    if (account.count(Reason.MQTT_REJECTED, collection) == 0) {
      local.put(Space.MQTT, firstCountedKey(collection), new ByteSink().varint(newest).toBytes());
    }
    account.add(Reason.MQTT_REJECTED, collection, 1, List.of());
  }

  /** Replaces the reason of a kept message. */
  void explain(Rejection kept, String reason) {
    remove(kept.number());
    put(
        new Rejection(
            kept.number(),
            kept.time(),
            kept.topic(),
            kept.collection(),
            reason,
            kept.payload(),
            kept.size()));
  }

  /** Deletes a message that is stored after all. The account no longer counts it. */
  void resolve(Rejection kept) {
    remove(kept.number());
    long counted = account.count(Reason.MQTT_REJECTED, kept.collection());
    byte[] first = local.get(Space.MQTT, firstCountedKey(kept.collection()));
    if (counted > 0 && first != null && kept.number() >= new ByteSource(first).varint()) {
      account.replace(Reason.MQTT_REJECTED, kept.collection(), counted - 1, List.of());
    }
  }

  private static byte[] firstCountedKey(String collection) {
    return new ByteSink().octet('f').text(collection).toBytes();
  }

  List<Rejection> list(long after, int max) {
    return local.list(Space.MQTT, MESSAGES, key(Math.max(after + 1, oldest)), max).stream()
        .map(RejectedMessages::decode)
        .toList();
  }

  /** Deletes a kept message, if it exists. */
  void remove(long number) {
    byte[] stored = local.get(Space.MQTT, key(number));
    if (stored != null) {
      local.delete(Space.MQTT, key(number));
      total(-1, -stored.length);
    }
  }

  private void put(Rejection message) {
    String reason = message.reason();
    byte[] value =
        new ByteSink()
            .varint(ChronoUnit.MICROS.between(Instant.EPOCH, message.time()))
            .text(message.topic())
            .text(message.collection())
            .text(reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX)))
            .prefixed(message.payload())
            .varint(message.size())
            .toBytes();
    local.put(Space.MQTT, key(message.number()), value);
    total(1, value.length);
  }

  private static Rejection decode(LocalState.Entry entry) {
    var in = new ByteSource(entry.value());
    long number = ByteBuffer.wrap(entry.key()).getLong(MESSAGES.length);
    return new Rejection(
        number,
        Instant.EPOCH.plus(in.varint(), ChronoUnit.MICROS),
        in.text(),
        in.text(),
        in.text(),
        in.prefixed(),
        in.small());
  }

  private void total(int moreMessages, int moreBytes) {
    count += moreMessages;
    bytes += moreBytes;
    local.put(
        Space.MQTT,
        TOTALS,
        new ByteSink().varint(oldest).varint(newest).varint(count).varint(bytes).toBytes());
  }

  private static byte[] key(long number) {
    return ByteBuffer.allocate(MESSAGES.length + Long.BYTES).put(MESSAGES).putLong(number).array();
  }
}
