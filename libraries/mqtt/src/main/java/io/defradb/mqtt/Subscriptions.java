package io.defradb.mqtt;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.restore.BrokerSession;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.mqtt.TopicFilter;
import io.defradb.mqtt.wire.BrokerConnection;
import io.defradb.mqtt.wire.Packet;
import io.defradb.replication.job.restore.CommitRecovery;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Makes the filters of a stored session equal to those of a source. It requests all of them on each
 * connection, because a broker that has crashed can have an older session. Not thread-safe.
 */
final class Subscriptions {
  private static final int FIRST_ERROR = 0x80;

  /** AWS IoT disconnects a client that names more filters in one packet. */
  private static final int FILTERS_AT_ONCE = 8;

  private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

  private final Database database;
  private final BrokerConnection connection;
  private final MqttSource source;
  private final BrokerSession.State state;

  /** The filters whose retained messages the session has received before this connection. */
  private final List<TopicFilter> known = new ArrayList<>();

  private boolean isRequested;
  private List<String> requested = List.of();
  private List<String> ending = List.of();
  private String problem = "";
  private boolean isLost;
  private boolean hasLowerQos;
  private final long beginNanos = System.nanoTime();

  /** The filters of rules that have never had a message. */
  private final List<TopicFilter> silent = new ArrayList<>();

  /** Resumes the stored session, or begins a new session and reports the loss of the last. */
  Subscriptions(
      Database database,
      BrokerConnection connection,
      MqttSource source,
      String clientId,
      boolean hasSession) {
    this.database = database;
    this.connection = connection;
    this.source = source;
    this.state = new BrokerSession.State(source.broker(), clientId, new TreeMap<>());
    ConflictRetry.OWN.commit(database, transaction -> begin(transaction, hasSession));
  }

  private void begin(Transaction transaction, boolean hasSession) {
    known.clear();
    var session = new StoredSession(transaction.local());
    BrokerSession.State last = session.state();
    boolean isSameClient = last != null && last.clientId().equals(state.clientId());
    if (last != null && isSameClient && hasSession) {
      state.filters().putAll(last.filters());
      last.filters().forEach((filter, qos) -> know(qos > 0, filter));
    } else {
      session.forgetMessages();
      if (hasSession) {
        session.adopt();
        source.subscriptions().forEach(filter -> know(true, filter));
      } else if (last == null) {
        session.noteEmptyStart();
      }
      isLost = last != null && !last.filters().isEmpty();
      if (isLost) {
        new NoticeStore(transaction).add(Notice.MQTT_SESSION_LOST, "", 1, List.of());
      }
    }
    session.put(state);
    silent.clear();
    source.topics().stream()
        .filter(rule -> !rule.collection().isEmpty())
        .map(rule -> TopicFilter.parse(rule.topic()))
        .distinct()
        .filter(filter -> !session.hasHadMessage(filter))
        .forEach(silent::add);
  }

  /** Notes the topics of stored messages. */
  void noteTopics(List<String> topics) {
    List<TopicFilter> heard =
        silent.stream()
            .filter(it -> topics.stream().anyMatch(topic -> it.match(topic) != null))
            .toList();
    if (!heard.isEmpty()) {
      ConflictRetry.OWN.commit(
          database, it -> heard.forEach(new StoredSession(it.local())::noteMessage));
      silent.removeAll(heard);
    }
  }

  /** Returns the signs that this broker withholds messages, or can lose them. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (System.nanoTime() - beginNanos > SILENCE_MAX.toNanos()) {
      silent.forEach(filter ->
          warnings.add(
              "no message has matched "
                  + filter
                  + " yet: check the filter, and that the broker lets this node read the topics"));
    }
    if (hasLowerQos) {
      warnings.add(
          "the broker grants only QoS 1, so a reading without a key can be stored twice: set qos to 1 to accept that");
    }
    connection
        .sessionExpiry()
        .ifPresent(expiry ->
            warnings.add(
                "the broker keeps waiting messages for "
                    + expiry.toMinutes()
                    + " minutes only, so a longer outage of this node loses them: raise its session expiry"));
    return warnings;
  }

  private void know(boolean isKnown, String filter) {
    if (isKnown) {
      known.add(TopicFilter.parse(filter));
    }
  }

  /**
   * Returns whether a message is only the broker's response to a repeated subscription. This node,
   * or the device that it replaces, has received it before, and maybe newer values.
   */
  boolean isRepeatedRetained(Packet.Publish message) {
    return message.isRetained()
        && !message.isResent()
        && known.stream().anyMatch(filter -> filter.match(message.topic()) != null);
  }

  /**
   * Reports a loss if the node has found no session at its first connection, and has since learnt
   * from its hub that it replaces a device. Returns whether it has.
   */
  boolean checkSuccession() {
    boolean isDue =
        database.read(it ->
            new StoredSession(it.local()).hadEmptyStart()
                && CommitRecovery.isReplacing(it.local()));
    if (isDue) {
      ConflictRetry.OWN.commit(
          database,
          transaction -> {
            new StoredSession(transaction.local()).forgetEmptyStart();
            new NoticeStore(transaction).add(Notice.MQTT_SESSION_LOST, "", 1, List.of());
          });
    }
    return isDue;
  }

  /** Returns whether an earlier session has ended, so that messages may be lost. */
  boolean hasLostSession() {
    return isLost;
  }

  /** Requests the wanted filters before it ends the others, so that no message is missed. */
  void request() throws IOException {
    SortedSet<String> wanted = source.subscriptions();
    requested =
        wanted.stream()
            .filter(it -> !isRequested || state.filters().getOrDefault(it, 0) != source.qos())
            .toList();
    isRequested = true;
    ending = state.filters().keySet().stream().filter(it -> !wanted.contains(it)).toList();
    if (!requested.isEmpty()) {
      requested.forEach(filter -> state.filters().putIfAbsent(filter, 0));
      save();
    }
    problem = "";
    sendNext();
  }

  /**
   * Sends the next filters. The ends follow the last subscription at once, so that few messages
   * arrive twice.
   */
  private void sendNext() throws IOException {
    if (!requested.isEmpty()) {
      connection.subscribe(first(requested), source.qos());
    }
    if (requested.size() <= FILTERS_AT_ONCE && !ending.isEmpty()) {
      connection.unsubscribe(first(ending));
    }
  }

  private static List<String> first(List<String> filters) {
    return filters.subList(0, Math.min(filters.size(), FILTERS_AT_ONCE));
  }

  void granted(Packet.Subscribed response) throws IOException {
    for (int i = 0; i < first(requested).size(); i++) {
      int code = i < response.codes().size() ? response.codes().get(i) : FIRST_ERROR;
      state.filters().put(requested.get(i), 0);
      if (code >= FIRST_ERROR) {
        problem =
            "the broker rejects the subscription to "
                + requested.get(i)
                + ": let this node read the topic";
      } else if (code == 0) {
        problem =
            "the broker grants only QoS 0 for " + requested.get(i) + ", so messages can be lost";
      } else {
        state.filters().put(requested.get(i), source.qos());
        hasLowerQos |= code < source.qos();
      }
    }
    requested = requested.subList(first(requested).size(), requested.size());
    save();
    if (!requested.isEmpty()) {
      sendNext();
    }
  }

  void ended() throws IOException {
    first(ending).forEach(state.filters()::remove);
    ending = ending.subList(first(ending).size(), ending.size());
    save();
    if (!ending.isEmpty()) {
      connection.unsubscribe(first(ending));
    }
  }

  /** Returns whether the broker has responded to the last request. */
  boolean areSettled() {
    return requested.isEmpty() && ending.isEmpty();
  }

  /** Returns why a filter is not in force; empty if all are. */
  String problem() {
    return problem;
  }

  private void save() {
    ConflictRetry.OWN.commit(database, it -> new StoredSession(it.local()).put(state));
    database.sync();
  }
}
