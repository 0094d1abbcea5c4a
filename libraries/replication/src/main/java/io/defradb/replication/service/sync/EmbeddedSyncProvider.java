package io.defradb.replication.service.sync;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.embedded.spi.SyncProvider;
import io.defradb.embedded.spi.SyncedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncSettings;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.Admission;
import io.defradb.replication.gate.OpenRules;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.service.DeviceServices;
import io.defradb.replication.service.PeerPolicy;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Validates the settings of an embedded database's sync, and starts it. */
public final class EmbeddedSyncProvider implements SyncProvider {
  @Override
  public Sync start(SyncedDatabase database, SyncSettings settings, Runnable onClose) {
    List<Multiaddr> peers = settings.peers().stream().map(EmbeddedSyncProvider::address).toList();
    List<Multiaddr> listening =
        settings.listenAddresses().stream().map(EmbeddedSyncProvider::address).toList();
    var store = new SyncStore(database.database());
    var named = new NamedCollections(settings);
    var admitted = new SyncPeers(settings, new OpenRules(named, named, named));
    var services =
        new DeviceServices(
            database,
            store.peerKey(settings),
            new PeerPolicy(database.identity(), true, settings.hasKeyExchange()),
            admitted::rules);

    try {
      admitted.attach(services.links());
      var context =
          new SyncContext(database.database(), settings, services, store, admitted, new Signal());
      var driver = new PeerDriver(context, peers);
      checkFilters(context);
      services.start(listening, settings.hasDiscovery());
      driver.start();
      return new RunningSync(services, driver, context.changes(), onClose);
    } catch (RuntimeException | Error failure) {
      services.close();
      throw failure;
    }
  }

  private static Multiaddr address(String text) {
    try {
      return Multiaddr.parse(text);
    } catch (DefraException invalid) {
      throw invalid.with(
          "Expected", "the address of a peer port, such as /dns4/hub.example.org/tcp/9171");
    }
  }

  /** Checks the filters of the existing collections. Others are checked when their types arrive. */
  private static void checkFilters(SyncContext context) {
    int bytes =
        context.settings().pulled().values().stream()
            .mapToInt(filter -> Bytes.utf8(filter).length())
            .sum();
    if (bytes > PullRequest.FILTER_BYTES_MAX
        || context.settings().collections().size() > PullRequest.COLLECTIONS_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE,
          "a sync has too many collections, or its filters are too long",
          "MaxCollections",
          PullRequest.COLLECTIONS_MAX,
          "MaxFilterBytes",
          PullRequest.FILTER_BYTES_MAX);
    }
    try (Transaction transaction = context.database().begin(true)) {
      Catalog catalog = transaction.catalog();
      for (Map<String, String> filters :
          List.of(context.settings().pushed(), context.settings().pulled())) {
        filters.forEach((name, filter) ->
            catalog
                .activeByName(name)
                .ifPresent(
                    collection -> context.links().filters().compile(collection, filter, catalog)));
      }
    }
  }

  /** Shares the collections that the application has named, in their directions. */
  private record NamedCollections(SyncSettings settings)
      implements Sharing, Admission, FlowSettings {
    @Override
    public boolean sendsDepartures() {
      return true; // otherwise the hub would get an object only if the device was online
    }

    @Override
    public boolean hasFlows() {
      return true;
    }

    @Override
    public Optional<Flow> flow(PeerId peer, CollectionVersion collection) {
      String name = collection.name();
      return settings.collections().contains(name)
          ? Optional.of(
              new Flow(
                  settings.pushed().getOrDefault(name, ""),
                  settings.pulled().getOrDefault(name, ""),
                  true))
          : Optional.empty();
    }

    @Override
    public Optional<String> sentFilter(PeerId peer, CollectionVersion collection) {
      return Optional.ofNullable(settings.pushed().get(collection.name()));
    }

    @Override
    public boolean receives(PeerId peer, CollectionVersion collection) {
      return settings.pulled().containsKey(collection.name());
    }

    @Override
    public boolean admitsOffer(PeerId peer, CollectionVersion collection) {
      return receives(peer, collection);
    }
  }
}
