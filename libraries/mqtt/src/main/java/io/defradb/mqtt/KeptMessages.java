package io.defradb.mqtt;

import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.fleet.mqtt.MqttIntake.Rejection;
import io.defradb.mqtt.mapping.Message;
import io.defradb.multiformats.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the newest messages of one kind for a retry, as part of a transaction. The format is in
 * {@code docs/formats/mqtt.md}. Not thread-safe.
 */
final class KeptMessages {
  static final int COUNT_MAX = RecordKind.MQTT_MESSAGE.max();
  static final int PAYLOAD_BYTES_MAX = 64 << 10;
  private static final int BYTES_MAX = 16 << 20;
  private static final int PAGE = 200;
  private static final int REASON_CHARS_MAX = 1000;
  private static final Duration INCOMPLETE_AGE_MAX = Duration.ofDays(7);

  /** The number of the first message that the account counts, by collection. */
  private static final LocalTable<String, Long> FIRST_COUNTED =
      LocalTable.of(RecordKind.MQTT_TOTALS, 'f', Codec.TEXT, Codec.VARINT);

  /** Each kind has limits of its own, so that incomplete messages displace no rejected message. */
  enum Kind {
    /** The message does not fit, and counts as lost in the account of writes. */
    REJECTED('t', 'r'),
    /** The message lacks paths that may be wrong in the rule. Its reason lists their fields. */
    INCOMPLETE('j', 'i');

    private final char totals;
    private final char messages;

    Kind(char totals, char messages) {
      this.totals = totals;
      this.messages = messages;
    }
  }

  private final Kind kind;

  private final LocalState local;
  private final NoticeStore account;
  private final LocalValue<Bytes> totals;

  /** The encoded messages by their numbers, because their bytes count towards the limit. */
  private final LocalTable<Long, Bytes> messages;

  private long oldest;
  private long newest;
  private long count;
  private long bytes;

  KeptMessages(Transaction transaction, Kind kind) {
    this.kind = kind;
    local = transaction.local();
    account = new NoticeStore(transaction);
    totals = LocalValue.of(RecordKind.MQTT_TOTALS, kind.totals, Codec.BYTES);
    messages = LocalTable.of(RecordKind.MQTT_MESSAGE, kind.messages, Codec.U64, Codec.BYTES);
    Bytes stored = totals.get(local).orElse(null);
    if (stored != null) {
      var in = new ByteSource(stored.unsafeArray());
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
    if (kind == Kind.INCOMPLETE && (count > COUNT_MAX || bytes > BYTES_MAX)) {
      thin();
    }
    while (count > COUNT_MAX || bytes > BYTES_MAX) {
      remove(oldest++);
    }
    new FieldTimes(local).begin(message.time());
    if (kind == Kind.INCOMPLETE) {
      return;
    }
    if (account.count(Notice.MQTT_REJECTED, collection) == 0) {
      FIRST_COUNTED.put(local, collection, newest);
    }
    account.add(Notice.MQTT_REJECTED, collection, 1, List.of());
  }

  /**
   * Frees a tenth of the room by the oldest messages of the most frequent causes. Healthy devices
   * lack the paths of other devices all day, and must not displace the messages of a wrong path.
   */
  private void thin() {
    Map<List<String>, Deque<Long>> byCause = new LinkedHashMap<>();
    for (List<Rejection> page = list(0, PAGE);
        !page.isEmpty();
        page = list(page.getLast().number(), PAGE)) {
      for (Rejection kept : page) {
        byCause
            .computeIfAbsent(List.of(kept.collection(), kept.reason()), _ -> new ArrayDeque<>())
            .add(kept.number());
      }
    }
    while (count > COUNT_MAX / 10 * 9L || bytes > BYTES_MAX / 10 * 9) {
      remove(Collections.max(byCause.values(), Comparator.comparingInt(Deque::size)).remove());
    }
  }

  /** Deletes some old messages. Nobody looks after incomplete messages, so they must not stay. */
  void expire(Instant now) {
    for (Rejection kept : list(0, PAGE)) {
      if (!kept.time().plus(INCOMPLETE_AGE_MAX).isBefore(now)) {
        return;
      }
      oldest = kept.number();
      remove(kept.number());
    }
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
    long counted = account.count(Notice.MQTT_REJECTED, kept.collection());
    long first = FIRST_COUNTED.get(local, kept.collection()).orElse(Long.MAX_VALUE);
    if (kind == Kind.REJECTED && counted > 0 && kept.number() >= first) {
      account.replace(Notice.MQTT_REJECTED, kept.collection(), counted - 1, List.of());
    }
  }

  List<Rejection> list(long after, int max) {
    return messages.page(local, Math.max(0, Math.max(after, oldest - 1)), max).entrySet().stream()
        .map(it -> decode(it.getKey(), it.getValue()))
        .toList();
  }

  /** Deletes a kept message, if it exists. */
  void remove(long number) {
    Bytes stored = messages.get(local, number).orElse(null);
    if (stored != null) {
      messages.delete(local, number);
      total(-1, -stored.length());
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
    messages.put(local, message.number(), Bytes.wrap(value));
    total(1, value.length);
  }

  private static Rejection decode(long number, Bytes stored) {
    var in = new ByteSource(stored.unsafeArray());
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
    totals.set(
        local,
        Bytes.wrap(
            new ByteSink().varint(oldest).varint(newest).varint(count).varint(bytes).toBytes()));
  }
}
