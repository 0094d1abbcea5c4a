package io.defradb.connect.source;

import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.CollectionSelector;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.OutputFormat;
import io.defradb.connect.source.signal.Signal;
import io.defradb.connect.source.signal.SignalReader;
import io.defradb.connect.source.snapshot.IncrementalSnapshots;
import io.defradb.connect.source.snapshot.ResentDocuments;
import java.util.List;
import java.util.regex.PatternSyntaxException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the Debezium-style signals that operators send to a running Kafka source task, such as a
 * request for an incremental snapshot. For the task's thread.
 */
final class SignalProcessor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SignalProcessor.class);

  private final SignalReader reader;
  private final IncrementalSnapshots snapshots;
  private final IncrementalSnapshots.Progress progress;
  private final ResentDocuments resent;
  private final List<SourcePartition> sourcePartitions;
  private final boolean areCommits;
  private final SourceSettings settings;

  SignalProcessor(
      SourceSettings settings,
      List<Integer> shards,
      List<SourcePartition> sourcePartitions,
      IncrementalSnapshots snapshots,
      IncrementalSnapshots.Progress progress,
      ResentDocuments resent) {
    this.reader = new SignalReader(settings.signals(), settings.readerName(shards));
    this.sourcePartitions = sourcePartitions;
    this.snapshots = snapshots;
    this.progress = progress;
    this.resent = resent;
    this.settings = settings;
    this.areCommits = settings.format() == OutputFormat.COMMIT;
  }

  void process() {
    for (Signal signal : reader.take()) {
      LOG.info("Signal {}: {} of {}", signal.id(), signal.type(), signal.collections());
      process(signal);
    }
    if (snapshots.isIdle() && resent.isIdle()) {
      reader.acknowledge();
    }
  }

  /** Returns whether a name or an expression may select a collection that another group has. */
  private boolean mayBeOfOtherGroup(String name) {
    return !settings.otherGroups().isEmpty()
        && !settings.choice().isFixed()
        && !settings.collections().contains(name)
        && (!CollectionSelector.isName(name) || settings.choice().has(name));
  }

  private void process(Signal signal) {
    List<SourcePartition> meant = meant(signal);
    if (meant.isEmpty()
        && !sourcePartitions.isEmpty()
        && signal.collections().stream().noneMatch(this::mayBeOfOtherGroup)) {
      LOG.warn("Signal {} names no collection that this task reads: {}", signal.id(), signal);
    }
    switch (signal.type()) {
      case EXECUTE_SNAPSHOT -> {
        if (areCommits) {
          LOG.warn("Ignoring signal {}: the only snapshot of commits is their history", signal);
        } else if (!meant.stream()
            .map(SourcePartition::collection)
            .toList()
            .containsAll(
                signal.conditions().keySet().stream()
                    .filter(name -> !CollectionSelector.isName(name) || !mayBeOfOtherGroup(name))
                    .toList())) {
          LOG.warn(
              "Ignoring signal {}: a condition names a collection that it does not read",
              signal.id());
        } else {
          snapshots.begin(signal.id(), meant, signal.conditions(), progress);
        }
      }
      case RESEND_DOCUMENTS -> {
        if (areCommits || signal.documents().docIds().isEmpty()) {
          LOG.warn("Ignoring signal {}: it needs document-ids, and no output of commits", signal);
        } else {
          resent.add(signal.id(), meant, signal.documents());
        }
      }
      case STOP_SNAPSHOT -> snapshots.stop(meant, progress);
      case PAUSE_SNAPSHOT -> snapshots.pause();
      case RESUME_SNAPSHOT -> snapshots.resume();
      case LOG -> LOG.info("{}", signal.message());
    }
  }

  /**
   * Returns the partitions of the selected collections, by names or regular expressions that match
   * whole names; all if none are given.
   */
  private List<SourcePartition> meant(Signal signal) {
    try {
      var choice = new CollectionSelector(signal.collections(), List.of());
      return sourcePartitions.stream()
          .filter(sourcePartition -> choice.has(sourcePartition.collection()))
          .toList();
    } catch (PatternSyntaxException e) {
      LOG.warn("Signal {} has no valid expression: {}", signal.id(), e.getMessage());
      return List.of();
    }
  }

  @Override
  public void close() {
    reader.close();
  }
}
