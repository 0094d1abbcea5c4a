package io.defradb.connect.source.snapshot;

import io.defradb.client.Change;
import io.defradb.client.SnapshotStream;
import io.defradb.connect.hubs.Hub;
import io.defradb.connect.hubs.HubGroup;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.stream.RequestFailures;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.connect.data.Struct;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the outdated copies of a moved site out of a snapshot. Its former hubs still have its
 * documents, and would undo the later changes and deletes in every table. For one thread.
 */
public final class MovedDocuments {
  private static final Logger LOG = LoggerFactory.getLogger(MovedDocuments.class);
  private static final long AHEAD_BYTES_MAX = 1 << 20;
  private static final Duration SILENT_PAUSE = Duration.ofMinutes(1);

  private final SourceSettings settings;
  private final List<HubGroup> groups;
  private final Map<HubGroup, Long> failedNanos = new HashMap<>();

  public MovedDocuments(SourceSettings settings) {
    this.settings = settings;
    this.groups = settings.otherGroups().stream().map(HubGroup::new).toList();
  }

  /** Returns the lines of a stream without the outdated copies, and then {@code null}. */
  public Supplier<@Nullable Change<Struct>> current(
      SnapshotStream<Struct> stream, MeasuredRows rows) {
    if (groups.isEmpty()) {
      return stream::next;
    }
    Deque<Change<Struct>> ahead = new ArrayDeque<>();
    var isEnded = new AtomicBoolean();
    return () -> {
      while (ahead.isEmpty() && !isEnded.get()) {
        long limit = rows.bytes() + AHEAD_BYTES_MAX;
        while (!isEnded.get()
            && ahead.size() < DocumentLookup.DOCUMENTS_MAX
            && rows.bytes() < limit) {
          Optional.ofNullable(stream.next()).ifPresentOrElse(ahead::add, () -> isEnded.set(true));
        }
        removeOutdated(ahead);
      }
      return ahead.poll();
    };
  }

  /** Removes the documents of which another group has all commits, and later commits too. */
  void removeOutdated(Collection<Change<Struct>> lines) {
    List<Change<Struct>> documents =
        lines.stream().filter(it -> it.op() != Change.Op.DELETE).toList();
    Set<String> outdated = new HashSet<>();
    for (HubGroup group : groups) {
      Long failed = failedNanos.get(group);
      if (documents.isEmpty()
          || (failed != null && System.nanoTime() - failed < SILENT_PAUSE.toNanos())) {
        continue;
      }
      try {
        Hub hub = (failed == null ? group.requireResponding() : group.probeAll()).get(0);
        for (int i = 0; i < documents.size(); i += DocumentLookup.DOCUMENTS_MAX) {
          findOutdated(
              hub,
              documents.subList(i, Math.min(documents.size(), i + DocumentLookup.DOCUMENTS_MAX)),
              outdated);
        }
        failedNanos.remove(group);
      } catch (DefraException e) {
        if (RequestFailures.isRetryable(e) && failedNanos.put(group, System.nanoTime()) == null) {
          LOG.warn(
              "A snapshot of {} continues without asking {}. If a site has moved to that group, run defradb-compare --repair afterwards: {}",
              documents.get(0).collection(),
              group.all(),
              e.getMessage());
        } // Otherwise the group does not publish the collection.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new DefraException(ErrorCode.UNAVAILABLE, "the snapshot was interrupted", e);
      }
    }
    lines.removeIf(it -> outdated.contains(it.docId()));
  }

  private void findOutdated(Hub hub, List<Change<Struct>> documents, Set<String> outdated)
      throws InterruptedException {
    var lookup = new DocumentLookup(hub.client(), documents.get(0).collection(), settings.filter());
    List<DocumentLookup.Found> found = lookup.find(documents.stream().map(Change::docId).toList());
    for (int i = 0; i < documents.size(); i++) {
      List<String> own = documents.get(i).heads();
      if (!own.containsAll(found.get(i).heads()) && !lookup.locate(own).contains(0L)) {
        outdated.add(documents.get(i).docId());
      }
    }
  }
}
