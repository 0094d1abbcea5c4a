package io.defradb.compare.run;

import io.defradb.connect.source.signal.NamedDocuments;
import io.defradb.connect.source.signal.SignalSettings;
import io.defradb.connect.source.snapshot.DocumentLookup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Asks the source connector to send the documents of wrong rows again. It writes to no table. */
public final class Repair {
  /** The source sends a document only after its next poll of an idle feed has ended. */
  private static final Duration FEED_POLL_TIME = Duration.ofSeconds(30);

  private final SignalSettings signals;
  private final int deletePercentMax;

  /** The documents that one signal may name together. */
  private record Recipient(String group, boolean deletesAbsent) {}

  /**
   * Checks that the source receives signals.
   *
   * @param deletePercentMax the share of a table that may go without a delete at the node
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
   * @param rows the number of rows of the table
   * @param notes receives the reasons why documents are left out
   */
  long request(String collection, Tally open, long rows, List<String> notes)
      throws IOException, InterruptedException {
    List<Finding> surplus = open.findings(Verdict.SURPLUS);
    long unlisted = open.count(Verdict.SURPLUS) - surplus.size();
    long absent = surplus.stream().filter(Finding::isAbsent).count();
    boolean mayDelete = absent == 0 || (absent + unlisted) * 100 <= rows * deletePercentMax;
    if (!mayDelete) {
      notes.add(
          ("The repair keeps the rows of which the node has no trace, because they are more than"
                  + " %d%% of the table. If the node is right, raise --max-delete-percent.")
              .formatted(deletePercentMax));
    }
    Map<Recipient, List<String>> docIds = new LinkedHashMap<>();
    for (Verdict verdict : List.of(Verdict.MISSING, Verdict.STALE, Verdict.SURPLUS)) {
      if (open.count(verdict) > Tally.KEPT_MAX) {
        notes.add(
            "A repair covers %d rows of a kind. Repeat it, or have the source send a new snapshot."
                .formatted(Tally.KEPT_MAX));
      }
      for (Finding finding : open.findings(verdict)) {
        if (finding.isRepairable() && (mayDelete || !finding.isAbsent())) {
          docIds
              .computeIfAbsent(
                  new Recipient(finding.group(), finding.isAbsent()), any -> new ArrayList<>())
              .add(finding.docId());
        }
      }
    }
    List<String> texts = new ArrayList<>();
    docIds.forEach((recipient, named) -> addSignals(collection, recipient, named, texts));
    if (!texts.isEmpty()) {
      send(texts);
    }
    return docIds.values().stream().mapToLong(List::size).sum();
  }

  private static void addSignals(
      String collection, Recipient recipient, List<String> docIds, List<String> texts) {
    for (int from = 0; from < docIds.size(); from += DocumentLookup.DOCUMENTS_MAX) {
      List<String> part =
          docIds.subList(from, Math.min(docIds.size(), from + DocumentLookup.DOCUMENTS_MAX));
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
