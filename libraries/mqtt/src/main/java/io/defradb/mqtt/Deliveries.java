package io.defradb.mqtt;

import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.LocalValue;
import io.defradb.db.local.RecordKind;
import io.defradb.db.log.ByteSink;
import io.defradb.db.restore.BrokerSession;
import io.defradb.mqtt.wire.Packet;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.util.Arrays;
import java.util.Objects;

/**
 * Recognizes the messages that a broker delivers again, by the last message of each packet ID, as
 * part of a transaction. The protocol covers only an ID that is not released yet. But Mosquitto
 * also sends released messages again after its restart, and repeats saved messages and IDs after a
 * crash. The format is in {@code docs/formats/mqtt.md}.
 */
record Deliveries(LocalState local, RecentReleases releases) {

  /** The digest of the last message of each packet ID. A zero byte follows once it is released. */
  private static final LocalTable<Integer, byte[]> HELD =
      LocalTable.of(
          RecordKind.MQTT_PACKET,
          new Codec<>(
              (id, out) -> out.octet(id >> Byte.SIZE).octet(id),
              in -> in.octet() << Byte.SIZE | in.octet()),
          Codec.BYTES.map(Bytes::unsafeArray, Bytes::wrap));

  private static final LocalValue<Sequence> SEQUENCE =
      LocalValue.of(
          RecordKind.MQTT_SESSION,
          'l',
          new Codec<>(
              (it, out) -> out.varint(it.lastId).varint(it.awaited).varint(it.doubtfulId),
              in -> new Sequence(in.small(), in.small(), in.small())));

  private static final int DIGEST_BYTES = 8;
  private static final int IDS = 65_535;

  /** The rising IDs after which a broker that has repeated an ID counts as sequential again. */
  private static final int RISING_MIN = 2_048;

  /** Says whether the store already has a message. */
  enum Verdict {
    NEW,
    STORED,
    /** It may be stored already, or be a new message that equals an earlier message. */
    DOUBTFUL
  }

  /**
   * How the broker chooses packet IDs.
   *
   * @param lastId of the last new message
   * @param awaited the rising IDs that must follow before the broker counts as sequential
   * @param doubtfulId of the last doubtful message since then; 0 = none
   */
  private record Sequence(int lastId, int awaited, int doubtfulId) {}

  /** Judges a message with QoS 1 or 2, and notes it as stored. */
  Verdict take(Packet.Publish message) {
    byte[] digest = digest(message);
    byte[] known = HELD.get(local, message.id()).orElse(null);
    boolean isEqual =
        known != null && Arrays.equals(known, 0, DIGEST_BYTES, digest, 0, DIGEST_BYTES);
    boolean isResent = message.isResent() && message.qos() == 2;
    if (isResent && isEqual && Objects.requireNonNull(known).length == DIGEST_BYTES) {
      return Verdict.STORED;
    }
    HELD.put(local, message.id(), message.qos() == 2 ? digest : released(digest));
    Sequence sequence = SEQUENCE.get(local).orElse(new Sequence(0, 2, 0));
    boolean isBehind = sequence.lastId > 0 && isBehind(message.id(), sequence.lastId);
    if (message.isResent() && message.qos() == 1) {
      return Verdict.NEW; // all later messages follow again, too
    }
    if (isResent && isEqual && isBehind) {
      return sequence.awaited == 0 && releases.mayBeUnconfirmed(message.id())
          ? Verdict.STORED
          : Verdict.DOUBTFUL;
    }
    boolean hasGoneBack =
        sequence.awaited == 0
            && (sequence.doubtfulId == 0 || !isBehind(message.id(), sequence.doubtfulId));
    // Only a broker that has restarted repeats its saved queue. RabbitMQ and others begin each
    // connection with 1.
    if (isEqual
        && isBehind
        && hasGoneBack
        && releases.isAfterBreak()
        && (message.id() != 1 || sequence.doubtfulId != 0)) {
      SEQUENCE.set(local, new Sequence(sequence.lastId, 0, message.id()));
      return Verdict.DOUBTFUL;
    }
    if (!message.isResent()) {
      releases.noteNewIds();
    }
    SEQUENCE.set(
        local,
        new Sequence(message.id(), isBehind ? RISING_MIN : Math.max(0, sequence.awaited - 1), 0));
    if (!BrokerSession.ADOPTED.exists(local)) {
      return Verdict.NEW;
    }
    if (!isResent) {
      BrokerSession.ADOPTED.delete(local);
    }
    return isResent ? Verdict.DOUBTFUL : Verdict.NEW;
  }

  void release(int id) {
    HELD.get(local, id).ifPresent(known -> HELD.put(local, id, released(known)));
    releases.note(id);
  }

  private static boolean isBehind(int id, int lastId) {
    return Math.floorMod(lastId - id, IDS) < IDS / 2;
  }

  static void forget(LocalState local) {
    SEQUENCE.delete(local);
    HELD.clear(local);
  }

  private static byte[] released(byte[] digest) {
    return Arrays.copyOf(digest, DIGEST_BYTES + 1);
  }

  private static byte[] digest(Packet.Publish message) {
    return Arrays.copyOf(
        Sha256.hash(new ByteSink().text(message.topic()).prefixed(message.payload()).toBytes()),
        DIGEST_BYTES);
  }
}
