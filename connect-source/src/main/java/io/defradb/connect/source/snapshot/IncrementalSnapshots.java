package io.defradb.connect.source.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.Change;
import io.defradb.client.NodeClient;
import io.defradb.client.SnapshotQuery;
import io.defradb.client.SnapshotStream;
import io.defradb.connect.source.filter.CollectionFilters;
import io.defradb.connect.source.offset.IncrementalPosition;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.EventMapper;
import io.defradb.connect.source.record.RowReader;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.header.Header;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the Kafka source's incremental snapshots, which publish existing documents again in chunks
 * while the node's change feed continues to be streamed. A chunk is read as of a position {@code
 * seq} and kept until the stream has reached that position. Documents for which the stream sends a
 * later state meanwhile are removed from the chunk. So the events of a key stay in order, without
 * watermarks. The progress is part of each partition's offset, so that it resumes after a restart.
 * For one thread.
 */
public final class IncrementalSnapshots {
  private static final Logger LOG = LoggerFactory.getLogger(IncrementalSnapshots.class);
  private static final int PARTITIONS_MAX = 10_000;

  /** The filters are part of every offset, and of the URL of each request. */
  private static final int POSITION_CHARS_MAX = 4_096;

  /** Receives the progress of a partition; {@code null} = complete or stopped. */
  public interface Progress {
    void noteIncremental(SourcePartition sourcePartition, @Nullable String position);
  }

  /**
   * Documents as of one position, in the order of their arrival.
   *
   * @param after last document that was read, even if it is excluded
   */
  private record Chunk(
      String feedId,
      long seq,
      boolean isLast,
      String after,
      Map<String, Change<Struct>> documents) {}

  private final SourceSettings settings;
  private NodeClient client;
  private final EventMapper mapper;
  private final RowReader rows;
  private final MovedDocuments moved;
  private final SnapshotProgress snapshotProgress;
  private final Map<SourcePartition, IncrementalPosition> waiting = new LinkedHashMap<>();
  private @Nullable Chunk chunk;
  private boolean isPaused;

  public IncrementalSnapshots(
      SourceSettings settings,
      NodeClient client,
      EventMapper mapper,
      RowReader rows,
      SnapshotProgress snapshotProgress) {
    this.settings = settings;
    this.client = client;
    this.mapper = mapper;
    this.rows = rows;
    this.moved = new MovedDocuments(settings);
    this.snapshotProgress = snapshotProgress;
  }

  /**
   * Adds partitions. A partition that is already waiting is read only once, unless the request
   * selects further documents.
   *
   * @param id ID of the signal
   * @param conditions filters by collection; the other collections are read completely
   */
  public void begin(
      String id,
      Collection<SourcePartition> sourcePartitions,
      Map<String, List<JsonNode>> conditions,
      Progress progress) {
    List<SourcePartition> begun = new ArrayList<>();
    for (SourcePartition sourcePartition : sourcePartitions) {
      var requested =
          new IncrementalPosition(
              "", conditions.getOrDefault(sourcePartition.collection(), List.of()));
      IncrementalPosition running = waiting.get(sourcePartition);
      if (running == null ? waiting.size() >= PARTITIONS_MAX : running.includes(requested)) {
        continue;
      }
      IncrementalPosition start = running == null ? requested : running.merge(requested);
      if (start.toText().length() > POSITION_CHARS_MAX) {
        LOG.warn(
            "Ignoring signal {} for {}: the filters of a running snapshot may have {} characters",
            id,
            sourcePartition,
            POSITION_CHARS_MAX);
        continue;
      }
      if (sourcePartition.equals(head())) {
        chunk = null;
      }
      waiting.put(sourcePartition, start);
      progress.noteIncremental(sourcePartition, start.toText());
      begun.add(sourcePartition);
    }
    if (!begun.isEmpty()) {
      snapshotProgress.incrementalStarted(id, begun);
    }
  }

  /** Resumes the snapshot of an earlier task, as given by the partition's offset. */
  public void resumeAt(SourcePartition sourcePartition, String position) {
    IncrementalPosition stored = IncrementalPosition.parse(position);
    waiting.put(sourcePartition, stored);
    snapshotProgress.incrementalResumed(sourcePartition, stored.lastDocId());
  }

  public void stop(Collection<SourcePartition> sourcePartitions, Progress progress) {
    SourcePartition running = head();
    if (running != null && sourcePartitions.contains(running)) {
      chunk = null;
    }
    List<SourcePartition> stopped = sourcePartitions.stream().filter(waiting::containsKey).toList();
    for (SourcePartition sourcePartition : stopped) {
      waiting.remove(sourcePartition);
      progress.noteIncremental(sourcePartition, null);
    }
    if (!stopped.isEmpty()) {
      snapshotProgress.incrementalStopped(stopped);
    }
  }

  /** Continues on another hub. The chunk that was read from the former one is read again. */
  public void continueOn(NodeClient hub) {
    client = hub;
    readAgain();
  }

  /** Drops the chunk that was read, because the stream continues elsewhere. */
  public void readAgain() {
    chunk = null;
  }

  public void pause() {
    isPaused = true;
    snapshotProgress.paused();
  }

  public void resume() {
    isPaused = false;
    snapshotProgress.resumed();
  }

  public boolean isIdle() {
    return waiting.isEmpty();
  }

  /**
   * Returns whether chunks are being read, each of which waits until the stream has reached its
   * position.
   */
  public boolean isUnderWay() {
    return !isPaused && !waiting.isEmpty();
  }

  private @Nullable SourcePartition head() {
    return waiting.isEmpty() ? null : waiting.keySet().iterator().next();
  }

  /** Receives all records of the stream, before the next {@link #poll}. */
  public void observe(List<SourceRecord> streamed) {
    Chunk held = chunk;
    SourcePartition sourcePartition = head();
    if (held == null || sourcePartition == null) {
      return;
    }
    Map<String, Object> partition = sourcePartition.toPartition();
    for (SourceRecord record : streamed) {
      String docId = EventMapper.docId(record);
      if (docId != null && record.sourcePartition().equals(partition)) {
        Header seq = record.headers().lastWithName(EventMapper.SEQ);
        if (seq != null && seq.value() instanceof Long number && number > held.seq()) {
          held.documents().remove(docId);
        }
      }
    }
  }

  /**
   * Returns a chunk whose position the stream has reached; otherwise reads the next one and returns
   * nothing.
   *
   * @param offsets current positions of the stream
   */
  public List<SourceRecord> poll(
      Map<SourcePartition, SourceOffset.Streaming> offsets, Progress progress)
      throws InterruptedException {
    SourcePartition sourcePartition = head();
    SourceOffset.Streaming reached = sourcePartition == null ? null : offsets.get(sourcePartition);
    if (sourcePartition == null || reached == null || isPaused) {
      return List.of();
    }
    IncrementalPosition position = waiting.getOrDefault(sourcePartition, IncrementalPosition.ALL);
    Chunk held = chunk;
    if (held == null) {
      try {
        held = read(sourcePartition, position);
      } catch (DefraException e) {
        if (position.conditions().isEmpty() || e.code().category() != ErrorCode.Category.INVALID) {
          throw e;
        }
        LOG.warn(
            "The node rejects the filter of a signal for {}: {}", sourcePartition, e.getMessage());
        stop(List.of(sourcePartition), progress);
        return List.of();
      }
      chunk = held;
    }
    if (!held.feedId().equals(reached.feedId())) {
      readAgain(); // The stream is about to notice the new feed.
      return List.of();
    }
    if (reached.seq() < held.seq()) {
      return List.of();
    }
    @Nullable String next = held.isLast() ? null : position.after(held.after()).toText();
    List<SourceRecord> records = new ArrayList<>(held.documents().size());
    for (Change<Struct> document : held.documents().values()) {
      boolean isEnd = records.size() == held.documents().size() - 1;
      SourceOffset offset = isEnd ? reached.withIncremental(next) : reached;
      mapper.read(sourcePartition, document, "incremental", held.seq(), reached, offset, records);
      snapshotProgress.read(sourcePartition, document.docId());
    }
    chunk = null;
    progress.noteIncremental(sourcePartition, next);
    if (next == null) {
      waiting.remove(sourcePartition);
      snapshotProgress.incrementalDone(sourcePartition, waiting.isEmpty());
    } else {
      waiting.replace(sourcePartition, position.after(held.after()));
      snapshotProgress.chunkRead(sourcePartition, held.after());
    }
    return records;
  }

  private Chunk read(SourcePartition sourcePartition, IncrementalPosition position)
      throws InterruptedException {
    String afterDocId = position.lastDocId();
    String matching = settings.filter().matching();
    String collectionId =
        client
            .collection(sourcePartition.collection())
            .path("version")
            .path("CollectionID")
            .asText();
    int limit = settings.chunkSize();
    var query =
        new SnapshotQuery(
            List.of(sourcePartition.collection()),
            sourcePartition.shard(),
            sourcePartition.shards(),
            collectionId,
            afterDocId,
            limit + 1, // one more shows whether this is the last chunk
            position
                .filter()
                .map(own -> CollectionFilters.narrow(matching, sourcePartition.collection(), own))
                .orElse(matching));
    Map<String, Change<Struct>> documents = new LinkedHashMap<>();
    var measured = new MeasuredRows(rows);
    int count = 0;
    long bytes = 0;
    boolean isLast = true;
    try (SnapshotStream<Struct> stream = client.snapshot(query, measured)) {
      String last = afterDocId;
      for (var line = stream.next(); line != null; line = stream.next()) {
        if (count == limit || bytes >= settings.limits().bytes()) {
          isLast = false;
          break;
        }
        count++;
        bytes += measured.takeBytes();
        last = line.docId();
        if (settings.filter().hasDocument(last)) {
          documents.put(last, line);
        }
      }
      moved.removeOutdated(documents.values());
      return new Chunk(stream.feedId(), stream.seq(), isLast, last, documents);
    }
  }
}
