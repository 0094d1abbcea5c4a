package io.defradb.connect.source;

import io.defradb.connect.source.offset.Resharding;
import io.defradb.connect.source.offset.SnapshotParts;
import io.defradb.connect.source.offset.SourceOffset;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.settings.SourceConfigDef;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.settings.SourceSettings.OutputFormat;
import io.defradb.connect.source.settings.SourceSettings.SnapshotMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.connect.storage.OffsetStorageReader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a source task's offsets from Kafka Connect's offset store, including those stored with
 * another shard count ({@code defradb.shards}). For one thread.
 */
final class StoredOffsets {
  private static final Logger LOG = LoggerFactory.getLogger(StoredOffsets.class);

  /**
   * The limits of the search for offsets with other shard counts, which Connect cannot list. It
   * covers the first collections that have an offset, and only some shards beyond {@link
   * #SHARDS_SEARCHED_COMPLETELY}: one of a hundred documents is in these.
   */
  private static final int COLLECTIONS_SEARCHED = 4;

  /** The limit including collections without an offset, which also cost some milliseconds each. */
  private static final int COLLECTIONS_TRIED = 200;

  private static final int SHARDS_SEARCHED_COMPLETELY = 64;
  private static final int SHARDS_SEARCHED = 16;

  private final SourceSettings settings;
  private final List<SourcePartition> sourcePartitions;
  private final OffsetStorageReader storage;
  private @Nullable SortedSet<Integer> numbers;

  StoredOffsets(
      SourceSettings settings,
      List<SourcePartition> sourcePartitions,
      OffsetStorageReader storage) {
    this.settings = settings;
    this.sourcePartitions = sourcePartitions;
    this.storage = storage;
  }

  /** Returns the offsets of the task's collections, for any number of shards. */
  Map<SourcePartition, SourceOffset> read() {
    List<String> collections =
        sourcePartitions.stream().map(SourcePartition::collection).distinct().toList();
    SortedSet<Integer> known = numbers;
    if (known == null) {
      known = new TreeSet<>(List.of(settings.shards()));
      int found = 0;
      for (int i = 0; i < Math.min(COLLECTIONS_TRIED, collections.size()); i++) {
        found += found < COLLECTIONS_SEARCHED && isFound(collections.get(i), known) ? 1 : 0;
      }
      numbers = known;
      if (known.size() > 1) {
        LOG.info("Found offsets of defradb.shards={}, using {}", known, settings.shards());
      }
    }
    List<SourcePartition> requested = new ArrayList<>();
    for (String collection : collections) {
      for (int shards : known) {
        addPartitions(collection, shards, shards, requested);
      }
    }
    return read(requested);
  }

  /** Adds the shard counts for which a collection has offsets; returns false if it has none. */
  private boolean isFound(String collection, Set<Integer> known) {
    List<SourcePartition> searched = new ArrayList<>();
    for (int shards = 1; shards <= SourceConfigDef.SHARDS_MAX; shards++) {
      addPartitions(
          collection,
          shards,
          shards > SHARDS_SEARCHED_COMPLETELY ? SHARDS_SEARCHED : shards,
          searched);
    }
    Set<SourcePartition> found = read(searched).keySet();
    found.forEach(sourcePartition -> known.add(sourcePartition.shards()));
    return !found.isEmpty();
  }

  private void addPartitions(
      String collection, int shards, int count, List<SourcePartition> sourcePartitions) {
    for (int shard = 0; shard < count; shard++) {
      sourcePartitions.add(
          new SourcePartition(settings.topicPrefix(), collection, shard, shards, settings.group()));
    }
  }

  private Map<SourcePartition, SourceOffset> read(List<SourcePartition> requested) {
    Map<Map<String, Object>, SourcePartition> partitions = new HashMap<>();
    requested.forEach(
        sourcePartition -> partitions.put(sourcePartition.toPartition(), sourcePartition));
    Map<SourcePartition, SourceOffset> stored = new HashMap<>();
    storage
        .offsets(partitions.keySet())
        .forEach((partition, map) -> {
          SourcePartition sourcePartition = partitions.get(partition);
          SourceOffset offset = SourceOffset.parse(map);
          if (sourcePartition != null && offset != null) {
            stored.put(sourcePartition, offset);
          }
        });
    return stored;
  }

  /**
   * Returns where the task's partitions resume, without those that were never read.
   *
   * @param stored result of {@link #read}
   * @param feed current state of the node's feed
   */
  Map<SourcePartition, SourceOffset> of(
      Map<SourcePartition, SourceOffset> stored, ResumePlan.Feed feed) {
    return of(stored, stored, feed);
  }

  /** Returns where the task's partitions resume, from offsets that were translated to the feed. */
  Map<SourcePartition, SourceOffset> of(
      Map<SourcePartition, SourceOffset> translated,
      Map<SourcePartition, SourceOffset> stored,
      ResumePlan.Feed feed) {
    // A repeated snapshot reports the documents deleted since an offset, however old that is.
    boolean isAnyUsable =
        settings.format() == OutputFormat.COMMIT || settings.snapshotMode().isRepeated();
    long oldest = isAnyUsable ? 0 : feed.oldestImage();
    var resharding =
        new Resharding(
            translated, stored, feed.id(), oldest, sourcePartition -> begin(sourcePartition, feed));
    Map<SourcePartition, SourceOffset> offsets = new HashMap<>();
    for (SourcePartition sourcePartition : sourcePartitions) {
      SourceOffset offset = resharding.offset(sourcePartition);
      if (offset != null) {
        offsets.put(sourcePartition, offset);
      }
    }
    return offsets;
  }

  private @Nullable SourceOffset begin(SourcePartition sourcePartition, ResumePlan.Feed feed) {
    String feedId = feed.id();
    if (settings.snapshotMode() == SnapshotMode.SINCE) {
      return new SourceOffset.Streaming(
          feedId, feed.since(settings.start()), 0, SnapshotParts.NONE);
    }
    if (settings.start().isWithoutData(sourcePartition.collection())) {
      return null;
    }
    return settings.format() == OutputFormat.COMMIT
        ? new SourceOffset.Streaming(feedId, 0, 0, SnapshotParts.NONE)
        : SourceOffset.Snapshotting.begin(feedId, Long.MAX_VALUE);
  }
}
