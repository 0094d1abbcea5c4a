package io.defradb.mqtt;

import io.defradb.acp.Principal;
import io.defradb.db.DocumentCursor;
import io.defradb.db.StoredDocument;
import io.defradb.db.Transaction;
import io.defradb.db.ingest.IngestException;
import io.defradb.db.ingest.IngestResult;
import io.defradb.db.ingest.IngestTransaction;
import io.defradb.document.DateTimes;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.mqtt.MqttIntake.Count;
import io.defradb.fleet.mqtt.MqttIntake.Rejection;
import io.defradb.mqtt.KeptMessages.Kind;
import io.defradb.mqtt.mapping.Message;
import io.defradb.mqtt.mapping.MessageMapper;
import io.defradb.mqtt.mapping.Reading;
import io.defradb.mqtt.wire.BrokerConnection;
import io.defradb.mqtt.wire.Packet;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies writes in one transaction, which has their documents, their kept messages and the state
 * of the session. Not thread-safe.
 */
final class WriteAttempt {
  private static final String NEWER_VALUES = "the document of its key may have newer values";
  private static final String DOUBTFUL =
      "the broker may have delivered the message before: discard it, or retry if it is missing";

  /** Stands among the missing fields of a message if a reading has got no document. */
  private static final String WITHOUT_DOCUMENT = "-";

  /**
   * A stored time that is further in the future comes from a wrong clock, and holds back no
   * message.
   */
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(2);

  /** After this number of failed attempts, all readings of a message count as unfit. */
  private static final int MISFITS_MAX = 20;

  private static final int READINGS_MAX = 2_000;

  private final IngestTransaction ingest;
  private final MessageMapper mapper;
  private final RuleWatch watch;
  private final Deliveries deliveries;
  private final FieldTimes times;
  private final Map<Kind, KeptMessages> kept = new EnumMap<>(Kind.class);
  private int storedReadings;

  /** A reading has failed after it may have changed the transaction, which must be discarded. */
  static final class MisfitException extends DefraException {
    private static final long serialVersionUID = 1L;

    /** The position of the reading among those of its message. */
    final int reading;

    MisfitException(int reading, DefraException cause) {
      super(cause.code(), cause.text(), cause.context(), cause.getCause());
      this.reading = reading;
    }
  }

  private enum Occasion {
    NEW,
    RETAINED,
    DOUBTFUL,
    RETRY,
    /** The retry of a message whose documents lack the values of wrong paths. */
    COMPLETION,
    /** The retry of a message that wrong paths have left without a document. */
    FIRST_DOCUMENT
  }

  /**
   * The result of a message, with the first reason of each collection that has rejected a reading.
   */
  private record Result(Count count, Map<String, String> reasons) {}

  WriteAttempt(
      IngestTransaction ingest, MessageMapper mapper, RuleWatch watch, RecentReleases releases) {
    this.ingest = ingest;
    this.mapper = mapper;
    this.watch = watch;
    this.deliveries = new Deliveries(ingest.transaction().local(), releases);
    this.times = new FieldTimes(ingest.transaction().local());
  }

  /**
   * Returns whether the transaction is small enough for a further message, which can be an array.
   */
  boolean hasRoom() {
    return storedReadings < READINGS_MAX;
  }

  /**
   * Applies a write, and returns its result; {@code null} if it has no message, or is skipped.
   *
   * @param misfits why earlier attempts have failed on readings of this write, by their positions
   * @throws MisfitException if a reading does not fit the stored data
   */
  @Nullable Count apply(Write write, Map<Integer, String> misfits) {
    return switch (write) {
      case Write.Received(var packet, Message message) -> receive(packet, message, misfits);
      case Write.Retried retried -> retry(retried, misfits);
      case Write.Released(int id) -> {
        deliveries.release(id);
        yield null;
      }
    };
  }

  private Count receive(Packet.Publish packet, Message message, Map<Integer, String> misfits) {
    List<Reading> readings =
        read(
            message,
            packet.size(),
            "the message is larger than " + BrokerConnection.MESSAGE_BYTES_MAX + " bytes");
    boolean isJudged =
        packet.qos() == 2
            || (packet.qos() == 1 && readings.stream().anyMatch(it -> it.rule().isUpdating()));
    Deliveries.Verdict delivery = isJudged ? deliveries.take(packet) : Deliveries.Verdict.NEW;
    if (delivery == Deliveries.Verdict.STORED) {
      return Count.REPEATED;
    }
    Occasion occasion =
        packet.isRetained()
            ? Occasion.RETAINED
            : delivery == Deliveries.Verdict.NEW ? Occasion.NEW : Occasion.DOUBTFUL;
    Result result = store(message, readings, _ -> true, occasion, misfits);
    result.reasons.forEach((collection, reason) ->
        kept(Kind.REJECTED).add(message, packet.size(), collection, reason));
    if (occasion == Occasion.NEW) {
      watch.note(message, readings);
      keepIfIncomplete(message, packet.size(), readings, _ -> true, result);
    }
    return result.count;
  }

  /** Keeps a message that a corrected path would store with more values. */
  private void keepIfIncomplete(
      Message message,
      int size,
      List<Reading> readings,
      Predicate<Reading> isChosen,
      Result result) {
    lacking(readings.stream().filter(isChosen).toList())
        .forEach((collection, fields) -> {
          if (!result.reasons.containsKey(collection) && size <= KeptMessages.PAYLOAD_BYTES_MAX) {
            kept(Kind.INCOMPLETE).add(message, size, collection, String.join(",", fields));
          }
        });
  }

  /** Returns the fields whose paths a message lacks, by collection. */
  private static Map<String, Set<String>> lacking(List<Reading> readings) {
    Map<String, Set<String>> lacking = new TreeMap<>();
    for (Reading reading : readings) {
      if (!reading.missing().isEmpty()) {
        Set<String> fields =
            lacking.computeIfAbsent(reading.rule().collection(), _ -> new TreeSet<>());
        fields.addAll(reading.missing());
        if (reading instanceof Reading.Empty) {
          fields.add(WITHOUT_DOCUMENT);
        }
      }
    }
    return lacking;
  }

  private @Nullable Count retry(Write.Retried retried, Map<Integer, String> misfits) {
    Rejection old = retried.kept();
    if (!retried.isRequested() && List.of(DOUBTFUL, NEWER_VALUES).contains(old.reason())) {
      return null;
    }
    var message = new Message(old.topic(), old.payload(), old.time());
    List<Reading> readings =
        read(message, old.size(), "only the beginning of the payload was kept");
    Predicate<Reading> isOwn = it -> it.rule().collection().equals(old.collection());
    if (retried.kind() == Kind.INCOMPLETE) {
      return complete(old, message, readings, isOwn, misfits);
    }
    // The other collections have their documents already, or have kept the message themselves.
    Predicate<Reading> isChosen = readings.stream().anyMatch(isOwn) ? isOwn : _ -> true;
    Result result = store(message, readings, isChosen, Occasion.RETRY, misfits);
    String reason =
        readings.isEmpty()
            ? "no rule matches the topic"
            : result.reasons.values().stream().findFirst().orElse(null);
    if (reason == null) {
      kept(Kind.REJECTED).resolve(old);
      keepIfIncomplete(message, old.size(), readings, isChosen, result);
      return result.count;
    }
    if (!reason.equals(old.reason())) {
      kept(Kind.REJECTED).explain(old, reason);
    }
    return Count.REJECTED;
  }

  /** Stores the values that a corrected path finds. A message that lacks further paths stays. */
  private @Nullable Count complete(
      Rejection old,
      Message message,
      List<Reading> readings,
      Predicate<Reading> isOwn,
      Map<Integer, String> misfits) {
    List<String> lacked = List.of(old.reason().split(",", -1));
    if (readings.stream()
        .filter(isOwn)
        .noneMatch(it ->
            it instanceof Reading.Values found
                && !Collections.disjoint(found.values().keySet(), lacked))) {
      return null;
    }
    Occasion occasion =
        lacked.contains(WITHOUT_DOCUMENT) ? Occasion.FIRST_DOCUMENT : Occasion.COMPLETION;
    Count count = store(message, readings, isOwn, occasion, misfits).count;
    Set<String> further = lacking(readings).get(old.collection());
    if (further == null) {
      kept(Kind.INCOMPLETE).resolve(old);
    } else if (count != Count.REJECTED) {
      kept(Kind.INCOMPLETE).explain(old, String.join(",", further));
    }
    return count == Count.STORED ? count : null;
  }

  private List<Reading> read(Message message, int size, String ifShortened) {
    return size == message.payload().length()
        ? mapper.read(message)
        : mapper.rules(message.topic()).stream()
            .<Reading>map(rule ->
                rule.collection().isEmpty()
                    ? new Reading.Empty(rule, Set.of())
                    : new Reading.Unfit(rule, ifShortened))
            .toList();
  }

  private Result store(
      Message message,
      List<Reading> readings,
      Predicate<Reading> isChosen,
      Occasion occasion,
      Map<Integer, String> misfits) {
    Set<Count> counts = EnumSet.noneOf(Count.class);
    Map<String, String> reasons = new LinkedHashMap<>();
    if (readings.isEmpty() && !mapper.isSubscribed(message.topic())) {
      reasons.put("", "no rule matches the topic"); // it has waited for a rule that was removed
    }
    for (int i = 0; i < readings.size(); i++) {
      Reading reading = readings.get(i);
      String reason =
          reading instanceof Reading.Unfit unfit
              ? unfit.reason()
              : misfits.size() < MISFITS_MAX
                  ? misfits.get(i)
                  : misfits.getOrDefault(i, misfits.values().iterator().next());
      if (!isChosen.test(reading) || reading instanceof Reading.Empty) {
        continue;
      }
      if (reason == null && reading instanceof Reading.Values found) {
        if (found.isRepeatable()
            || (occasion != Occasion.RETAINED && occasion != Occasion.DOUBTFUL)) {
          counts.add(store(i, found, message.time(), occasion));
        } else if (occasion
            == Occasion.DOUBTFUL) { // a retained copy would add a document at each subscription
          reasons.putIfAbsent(reading.rule().collection(), DOUBTFUL);
        }
      } else if (reason != null
          && !(occasion == Occasion.RETAINED && reason.equals(NEWER_VALUES))) {
        reasons.putIfAbsent(reading.rule().collection(), reason);
      }
    }
    Count count =
        !reasons.isEmpty()
            ? Count.REJECTED
            : counts.contains(Count.STORED)
                ? Count.STORED
                : counts.isEmpty() ? Count.IGNORED : Count.REPEATED;
    return new Result(count, reasons);
  }

  private Count store(int position, Reading.Values reading, Instant received, Occasion occasion) {
    boolean isState = reading.rule().isUpdating();
    boolean isCompleting = occasion == Occasion.COMPLETION || occasion == Occasion.FIRST_DOCUMENT;
    boolean isOld = occasion == Occasion.RETRY || isCompleting;
    boolean isFilling =
        isState
            && occasion == Occasion.RETAINED
            && ingest
                .transaction()
                .catalog()
                .requireByName(reading.rule().collection())
                .identity()
                .hasKey();
    boolean isUpdating =
        isState
            ? occasion == Occasion.NEW || isFilling || (isOld && times.covers(received))
            : isCompleting;
    Map<String, Value> values =
        isState && isOld ? times.withoutNewer(reading, received) : reading.values();
    if (isFilling || !reading.rule().newest().isEmpty()) {
      Map<String, Value> stored = stored(reading);
      if (isOutdated(reading, stored, received)) {
        return Count.REPEATED;
      }
      values = new LinkedHashMap<>(values);
      values.keySet().removeIf(name -> isFilling && stored.containsKey(name));
    }
    if (values.isEmpty() && !reading.values().isEmpty()) {
      return Count.REPEATED;
    }
    storedReadings++;
    IngestResult.Status status;
    try {
      status = ingest.apply(reading.operation(values, isUpdating)).status();
    } catch (IngestException unfit) {
      throw new MisfitException(position, unfit);
    }
    if (status == IngestResult.Status.UPDATED && !isUpdating) {
      throw new MisfitException(
          position,
          new DefraException(
              ErrorCode.INVALID_VALUE,
              isState
                  ? NEWER_VALUES
                  : "another message has had the same key: add a field to the key, or `update: true` to the rule"));
    }
    if (status == IngestResult.Status.CREATED && occasion == Occasion.COMPLETION && !isState) {
      throw new MisfitException(
          position,
          new DefraException(
              ErrorCode.INVALID_VALUE, "the reading has a document under its former key"));
    }
    if (isState) {
      times.note(reading, values.keySet(), received);
    }
    return status == IngestResult.Status.UNCHANGED ? Count.REPEATED : Count.STORED;
  }

  /** Returns the stored values of a reading's fields, without nulls. */
  private Map<String, Value> stored(Reading.Values reading) {
    Transaction transaction = ingest.transaction();
    CollectionVersion type = transaction.catalog().requireByName(reading.rule().collection());
    Map<String, Value> values = new LinkedHashMap<>();
    try (DocumentCursor found = transaction.documents(Principal.NODE).byKey(type, reading.key())) {
      for (StoredDocument next = found.next(); next != null; next = found.next()) {
        StoredDocument document = next;
        Function<String, Value> valueOf = name -> document.value(type.indexOf(name));
        if (reading.key().entrySet().stream()
            .allMatch(it -> it.getValue().equals(valueOf.apply(it.getKey())))) {
          reading.values().keySet().forEach(name -> values.put(name, valueOf.apply(name)));
        }
      }
    }
    values.values().removeIf(Value::isNull);
    return values;
  }

  private static boolean isOutdated(
      Reading.Values reading, Map<String, Value> stored, Instant received) {
    String field = reading.rule().newest();
    return stored.get(field) instanceof Value.Text last
        && reading.values().get(field) instanceof Value.Text stated
        && DateTimes.instant(stated.value()).isBefore(DateTimes.instant(last.value()))
        && DateTimes.instant(last.value()).isBefore(received.plus(CLOCK_TOLERANCE));
  }

  private KeptMessages kept(Kind kind) {
    return kept.computeIfAbsent(kind, _ -> new KeptMessages(ingest.transaction(), kind));
  }
}
