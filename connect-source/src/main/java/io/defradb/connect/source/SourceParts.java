package io.defradb.connect.source;

import io.defradb.client.NodeClient;
import io.defradb.connect.settings.Version;
import io.defradb.connect.settings.WorkerFile;
import io.defradb.connect.source.jmx.BeanNames;
import io.defradb.connect.source.metrics.SourceMetrics;
import io.defradb.connect.source.notification.Notifications;
import io.defradb.connect.source.offset.SourcePartition;
import io.defradb.connect.source.record.CollectionDescription;
import io.defradb.connect.source.record.EventMapper;
import io.defradb.connect.source.record.RecordSizeCheck;
import io.defradb.connect.source.record.RowReader;
import io.defradb.connect.source.record.SchemaChangeEvents;
import io.defradb.connect.source.record.ValueLosses;
import io.defradb.connect.source.record.VersionSchemas;
import io.defradb.connect.source.settings.SourceSettings;
import io.defradb.connect.source.snapshot.IncrementalSnapshots;
import io.defradb.connect.source.snapshot.ResentDocuments;
import io.defradb.connect.source.snapshot.SnapshotProgress;
import io.defradb.connect.source.stream.AuxiliaryEvents;
import io.defradb.connect.source.stream.ShardStream;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates and connects the objects with which a {@link StartedSource} reads one group of hubs. */
final class SourceParts implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SourceParts.class);

  final KafkaTransactions transactions;
  final @Nullable HubFailover failover;
  final EventMapper mapper;
  final RecordSizeCheck sizes;
  final Heartbeats heartbeats;
  final StoredOffsets offsets;
  final DroppedRecords dropped;
  final FirstPositions firstPositions;
  final DeliveryProgress delivery;
  final SourceMetrics metrics;
  final Notifications notifications;
  final SnapshotProgress snapshotProgress;
  final IncrementalSnapshots incremental;
  final List<SourcePartition> sourcePartitions;
  final SnapshotStage snapshots;
  final ResumePlanner planner;
  final FeedStreams streams;
  final ProgressReporter reporter;
  final CollectionMonitor monitor;
  private final SourceSettings settings;
  private final CollectionVersionCache versions;
  private final ValueLosses losses;
  private volatile NodeClient client;

  SourceParts(
      SourceSettings settings,
      List<Integer> shards,
      SourceTaskContext context,
      Acknowledgements acknowledgements) {
    this.settings = settings;
    this.transactions = new KafkaTransactions(context);
    Clock clock = Clock.systemUTC();
    this.client = settings.node().client(clock);
    this.versions = new CollectionVersionCache(() -> client);
    var schemas = new VersionSchemas(settings, versions::of, versions::refresh);
    Supplier<EventMapper> mappers =
        () -> new EventMapper(settings, shards.get(0), Version.TEXT, clock, schemas);
    this.mapper = mappers.get();
    var rows = new RowReader(schemas);
    this.losses = rows.losses();
    this.sizes = new RecordSizeCheck(settings.producerLimit());
    this.sourcePartitions = partitions(settings, shards);
    Map<String, String> group =
        settings.group().isEmpty() ? Map.of() : Map.of("group", settings.group());
    Map<String, String> tags = new LinkedHashMap<>(settings.metricTags());
    tags.putAll(group);
    var names = new BeanNames(settings.topicPrefix(), shards.get(0), tags);
    this.metrics = new SourceMetrics(names, settings.collections(), clock);
    metrics.showIn(context, group);
    this.notifications =
        new Notifications(
            settings.notifications(),
            settings.topicPrefix(),
            clock,
            names.of("management", "notifications"));
    this.snapshotProgress = new SnapshotProgress(notifications, metrics.snapshot());

    var auxiliaryEvents =
        new AuxiliaryEvents(
            settings, schemas, new SchemaChangeEvents(settings, versions::of), metrics.streaming());
    this.incremental = new IncrementalSnapshots(settings, client, mapper, rows, snapshotProgress);
    this.heartbeats = new Heartbeats(settings, clock);
    this.offsets = new StoredOffsets(settings, sourcePartitions, context.offsetStorageReader());
    this.delivery = new DeliveryProgress(settings, shards, losses);
    var publications =
        new PublicationProgress(settings, sourcePartitions, delivery, acknowledgements);
    var infos = new FeedInfoReader(settings);
    this.failover =
        settings.node().hasHubs() ? new HubFailover(settings, shards, sourcePartitions) : null;
    this.dropped = new DroppedRecords(acknowledgements, WorkerFile.sendsExactlyOnce());
    this.firstPositions = new FirstPositions(settings, sourcePartitions, client, failover, dropped);
    this.reporter =
        new ProgressReporter(
            settings.readerName(shards).replace(", ", "_"), // a node would not decode the comma
            client,
            offsets,
            firstPositions,
            delivery,
            publications,
            heartbeats,
            failover);
    this.planner =
        new ResumePlanner(
            settings,
            sourcePartitions,
            client,
            offsets,
            firstPositions,
            infos,
            delivery,
            metrics,
            failover,
            this::continueOn);
    FeedStreams.Factory shardStreams =
        (signal, from) ->
            new ShardStream(
                settings,
                client,
                mapper,
                rows,
                auxiliaryEvents,
                metrics,
                signal,
                from,
                transactions::endTransaction);
    this.streams =
        new FeedStreams(
            settings,
            shards,
            sourcePartitions,
            shardStreams,
            incremental,
            new ResentDocuments(settings, () -> client, mapper, rows),
            heartbeats,
            metrics,
            transactions);
    this.snapshots =
        new SnapshotStage(
            settings,
            () -> client,
            infos,
            mappers,
            rows,
            streams,
            acknowledgements,
            snapshotProgress,
            metrics);
    this.monitor = new CollectionMonitor(settings, infos, streams, snapshots);
  }

  private static List<SourcePartition> partitions(SourceSettings settings, List<Integer> shards) {
    List<SourcePartition> partitions = new ArrayList<>();
    for (int shard : shards) {
      for (String collection : settings.collections()) {
        partitions.add(
            new SourcePartition(
                settings.topicPrefix(), collection, shard, settings.shards(), settings.group()));
      }
    }
    return partitions;
  }

  /** Directs all requests to a hub. */
  private void continueOn(NodeClient hub) {
    client = hub;
    incremental.continueOn(hub);
  }

  /** Returns the client of the node or hub that is being read. */
  NodeClient client() {
    return client;
  }

  /** Finds the collections whose times or null lists change, also in events before this start. */
  void noteFieldLosses() throws InterruptedException {
    boolean cutsTimes = settings.eventFormat().usesConnectTimeTypes();
    boolean emptiesLists = settings.omissions().emptiesNullLists();
    if (!cutsTimes && !emptiesLists) {
      return;
    }
    for (String collection : settings.collections()) {
      CollectionDescription active = versions.active(collection);
      if (active != null && cutsTimes) {
        losses.noteTimes(settings.topic(collection), active);
      }
      if (active != null && emptiesLists) {
        losses.noteLists(settings.topic(collection), active.fields().values().stream());
      }
    }
  }

  @Override
  public void close() {
    if (failover != null) {
      failover.close();
    }
    snapshots.close();
    streams.close();
    notifications.close();
    metrics.close();
  }
}
