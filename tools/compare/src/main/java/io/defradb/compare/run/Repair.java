package io.defradb.compare.run;

import io.defradb.connect.hubs.Hub;
import io.defradb.connect.source.PublishedCollection;
import io.defradb.connect.source.signal.NamedDocuments;
import io.defradb.connect.source.signal.SignalSettings;
import io.defradb.connect.source.snapshot.DocumentLookup;
import io.defradb.connect.source.snapshot.DocumentLookup.Found;
import io.defradb.connect.source.snapshot.DocumentLookup.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Asks the source connector to send the documents of wrong rows again. It writes to no table. */
public final class Repair {
  /** The source sends a document only after its next poll of an idle feed has ended. */
  private static final Duration FEED_POLL_TIME = Duration.ofSeconds(30);

  private static final Set<State> GONE = Set.of(State.ABSENT, State.DELETED, State.ERASED);

  private final SignalSettings signals;
  private final int deletePercentMax;

  /** The documents that one signal may name together. */
  private record Recipient(String group, boolean deletesAbsent) {}

  /**
   * A hub group, of which one hub was compared.
   *
   * @param rows the number of rows that the table has from the feeds which that hub continues
   */
  record Group(PublishedCollection compared, List<Hub> otherHubs, long rows) {}

  /**
   * Checks that the source receives signals.
   *
   * @param deletePercentMax the share of a node's rows that may go without a delete at the node
   */
  public Repair(SignalSettings signals, int deletePercentMax) {
    if (!signals.channels().contains("kafka") && !signals.channels().contains("file")) {
      throw new IllegalArgumentException(
          "--repair needs kafka or file in signal.enabled.channels of the source connector");
    }
    this.signals = signals;
    this.deletePercentMax = deletePercentMax;
  }

  /** Returns the time after which the source has begun to answer a signal. */
  Duration delay() {
    return signals.every().plus(FEED_POLL_TIME);
  }

  /**
   * Requests the missing, stale and surplus documents, and returns their number.
   *
   * @param notes receives the reasons why documents are left out
   */
  long request(String collection, Tally open, List<Group> groups, List<String> notes)
      throws IOException, InterruptedException {
    Map<Recipient, List<String>> docIds = new LinkedHashMap<>();
    for (Verdict verdict : List.of(Verdict.MISSING, Verdict.STALE, Verdict.SURPLUS)) {
      if (open.count(verdict) > Tally.KEPT_MAX) {
        notes.add(
            "A repair covers %d rows of a kind. Repeat it, or have the source send a new snapshot."
                .formatted(Tally.KEPT_MAX));
      }
      for (Finding finding : open.findings(verdict)) {
        if (finding.isRepairable()) {
          docIds
              .computeIfAbsent(
                  new Recipient(finding.group(), finding.isAbsent()), _ -> new ArrayList<>())
              .add(finding.docId());
        }
      }
    }
    long unlisted = open.count(Verdict.SURPLUS) - open.findings(Verdict.SURPLUS).size();
    for (Group group : groups) {
      List<String> absent = docIds.get(new Recipient(group.compared().settings().group(), true));
      if (absent == null) {
        continue;
      }
      String reason = whyKept(group, absent.size() + unlisted);
      if (reason.isEmpty()) {
        keepRowsOfOtherHubs(collection, group, absent, notes);
      } else {
        notes.add("The repair keeps the rows of which the node has no trace, because " + reason);
        absent.clear();
      }
    }
    List<String> texts = new ArrayList<>();
    docIds.forEach((recipient, named) -> addSignals(collection, recipient, named, texts));
    if (!texts.isEmpty()) {
      send(texts);
    }
    return docIds.values().stream().mapToLong(List::size).sum();
  }

  /** Returns why the rows of a number of absent documents must stay; empty if they may go. */
  private String whyKept(Group group, long absent) {
    if (group.compared().documentSchema().isEmpty()) {
      return "the node lacks their collection. If the node is right, drop the table.";
    }
    if (!group.otherHubs().stream().allMatch(Hub::isResponding)) {
      return "a hub that does not respond may have or have evicted their documents.";
    }
    if (Math.min(absent, group.rows()) * 100 > group.rows() * deletePercentMax) {
      return "they are more than %d%% of its rows. If the node is right, raise --max-delete-percent."
          .formatted(deletePercentMax);
    }
    return "";
  }

  /** Removes the documents from the list that another hub has, or may have evicted. */
  private static void keepRowsOfOtherHubs(
      String collection, Group group, List<String> absent, List<String> notes)
      throws InterruptedException {
    for (Hub hub : group.otherHubs()) {
      var lookup =
          new DocumentLookup(hub.client(), collection, group.compared().settings().filter());
      Set<String> kept = new HashSet<>();
      for (List<String> part : parts(absent)) {
        for (Found found : lookup.find(part)) {
          if (!GONE.contains(found.state())) {
            kept.add(found.docId());
          }
        }
      }
      if (absent.removeAll(kept)) {
        notes.add(
            "The repair keeps %d rows, because the hub %s has or may have evicted their documents."
                .formatted(kept.size(), hub));
      }
    }
  }

  /** Divides DocIDs into the parts that one request or signal may name. */
  private static List<List<String>> parts(List<String> docIds) {
    List<List<String>> parts = new ArrayList<>();
    for (int from = 0; from < docIds.size(); from += DocumentLookup.DOCUMENTS_MAX) {
      parts.add(docIds.subList(from, Math.min(docIds.size(), from + DocumentLookup.DOCUMENTS_MAX)));
    }
    return parts;
  }

  private static void addSignals(
      String collection, Recipient recipient, List<String> docIds, List<String> texts) {
    for (List<String> part : parts(docIds)) {
      texts.add(
          new NamedDocuments(part, recipient.group(), recipient.deletesAbsent())
              .toSignal("compare-" + UUID.randomUUID(), collection));
    }
  }

  private void send(List<String> texts) throws IOException, InterruptedException {
    if (!signals.channels().contains("kafka")) {
      Files.write(signals.file(), texts, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
      return;
    }
    Map<String, Object> config = new HashMap<>(signals.consumer());
    config.remove("interceptor.classes"); // The interceptors of consumers do not suit a producer.
    config.put("bootstrap.servers", signals.bootstrapServers());
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      for (String text : texts) {
        producer.send(new ProducerRecord<>(signals.topic(), 0, signals.prefix(), text)).get();
      }
    } catch (ExecutionException e) {
      throw new IOException("Sending a signal to the topic " + signals.topic() + " failed", e);
    }
  }
}
