package io.defradb.node;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.repair.Recovery;
import io.defradb.db.txn.StoreDatabase;
import io.defradb.db.verify.Finding;
import io.defradb.db.verify.LostDocument;
import io.defradb.db.verify.Observer;
import io.defradb.engine.StoppedStore;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.heap.HeapBudget;
import io.defradb.heap.HeapLimits;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.Replication;
import io.defradb.storage.KeyValueStore;
import io.defradb.storage.rocksdb.StoreFolder;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code defradb verify} and {@code defradb repair} for a stopped node. A repair
 * rebuilds a damaged store, recovers its lost documents, and verifies the result. For one thread
 * and one run.
 */
public final class StoreRepair {
  /** Limits the last values of lost documents that stay in memory until they are reported. */
  private static final long DETAIL_CHARS_MAX = 8 << 20;

  private final NodeConfig config;
  private final Options options;
  private final List<PeerInfo> peers;
  private final StoppedStore store;
  private final Observer observer;
  private final Consumer<String> notes;
  private final Map<String, Finding> details = new LinkedHashMap<>();
  private long detailChars;
  private boolean hasLoss;

  /**
   * The choices of the operator.
   *
   * @param peers multiaddrs with peer IDs
   * @param backup the database of a backup; {@code null} = none
   * @param isLossAccepted whether the node may continue without what cannot be recovered
   * @param isForced whether an intact store is rebuilt, too
   */
  public record Options(
      List<String> peers, @Nullable Database backup, boolean isLossAccepted, boolean isForced) {}

  /** How a repair has ended. */
  public enum Result {
    /** There was nothing to repair. */
    INTACT,
    /** The store is intact now. Accepted losses were reported. */
    REPAIRED,
    /** The store is usable, but the reported data are still missing or damaged. */
    INCOMPLETE,
    /** The store is unchanged, because a repair would lose the reported data. */
    REJECTED
  }

  /**
   * Prepares a repair.
   *
   * @param observer receives what could not be recovered
   * @param notes receives the damage that was found, and what was done
   */
  public StoreRepair(
      NodeConfig config, Options options, Observer observer, Consumer<String> notes) {
    this.config = dialingOnly(config);
    this.options = options;
    this.peers = options.peers.stream().map(PeerRecovery::parse).toList();
    this.store = open(config);
    this.observer = observer;
    this.notes = notes;
  }

  /** Returns a configuration whose network neither listens nor searches for peers. */
  private static NodeConfig dialingOnly(NodeConfig config) {
    NodeConfig.Net net = config.net();
    return new NodeConfig(
        config.rootDirectory(),
        config.api(),
        config.store(),
        config.keys(),
        new NodeConfig.Net(
            true,
            List.of(),
            List.of(),
            true,
            net.hasRelay(),
            net.hasKeyExchange(),
            net.retryIntervals(),
            null,
            false,
            NodeConfig.Reach.DEFAULT,
            net.topics()),
        config.acp(),
        config.transactionRetriesMax(),
        config.isDevelopment(),
        config.nativeDirectory());
  }

  /** Returns whether a folder has a store or its remains, and no process has it open. */
  public static boolean isStopped(Path directory) {
    try {
      return StoreFolder.hasRemains(directory) && StoreFolder.whileLocked(directory, () -> true);
    } catch (DefraException failure) {
      if (failure.code() == ErrorCode.STORAGE_LOCKED) {
        return false;
      }
      throw failure;
    }
  }

  /** Reports the damage of a stopped node's store. {@code bytesPerSecond} is 0 for no limit. */
  public static void verify(NodeConfig config, Observer observer, long bytesPerSecond) {
    open(config).verify(observer, bytesPerSecond);
  }

  private static StoppedStore open(NodeConfig config) {
    Path directory = config.store().directory();
    if (config.store().isInMemory() || !StoreFolder.hasRemains(directory)) {
      throw new DefraException(ErrorCode.INVALID_CONFIG, "there is no store in " + directory);
    }
    return new StoppedStore(StoreOpener.location(config), NodeKeys.storedEncryption(config));
  }

  /**
   * Repairs the store. Throws STORAGE_LOCKED while the node runs, and CORRUPT if it needs a
   * restore.
   */
  public Result run() {
    boolean isChanged = store.prepareRepair();
    store.damagedCopy().ifPresent(this::noteOldFiles); // of a repair that was interrupted
    Set<Finding.Kind> kinds = new HashSet<>();
    store.verify(
        observing(finding -> {
          if (kinds.add(finding.kind())) {
            notes.accept("Found: " + finding);
          }
        }),
        0);
    if (kinds.isEmpty() && !options.isForced) {
      return isChanged ? Result.REPAIRED : Result.INTACT;
    }
    kinds.remove(Finding.Kind.LOST);
    Optional<Path> old = Optional.empty();
    if (!kinds.isEmpty() || options.isForced) {
      old = store.rebuild(observing(this::remember), this::isAccepted);
      if (old.isEmpty()) {
        details.values().forEach(observer::found);
        return Result.REJECTED;
      }
    }
    recover();
    long[] left = {0};
    store.verify(
        observing(finding -> {
          left[0]++;
          report(finding);
        }),
        0);
    if (hasLoss) {
      old.ifPresent(this::noteOldFiles);
    } else {
      old.ifPresent(store::deleteOld);
    }
    return left[0] == 0 ? Result.REPAIRED : Result.INCOMPLETE;
  }

  private void noteOldFiles(Path folder) {
    notes.accept("The damaged files are in " + folder + ". Delete them when you are done.");
  }

  private boolean isAccepted(StoppedStore.Loss loss) {
    if (!loss.records().isEmpty()) {
      report(
          new Finding(
              Finding.Kind.LOST,
              "records of this node",
              "possibly " + String.join(", ", loss.records())));
    }
    boolean hasSource = !peers.isEmpty() || options.backup != null;
    boolean isAccepted =
        options.isLossAccepted
            || (loss.records().isEmpty() && (hasSource || !loss.hasLostCommits()));
    if (isAccepted) {
      notes.accept(
          "Rebuilt the documents and indexes."
              + (loss.hasNewFeed() ? " The change feed has a new ID." : ""));
    }
    return isAccepted;
  }

  private void remember(Finding lost) {
    detailChars += lost.subject().length() + lost.detail().length();
    if (detailChars < DETAIL_CHARS_MAX) {
      details.put(lost.subject(), lost);
    } else {
      details.put("", new Finding(Finding.Kind.LOST, "documents", "more than those listed"));
    }
  }

  private void report(Finding finding) {
    hasLoss = true;
    observer.found(
        finding.kind() == Finding.Kind.LOST
            ? details.getOrDefault(finding.subject(), finding)
            : finding);
  }

  /** Opens the database as a start does, without the HTTP API, and merges the lost documents. */
  private void recover() {
    var random = new SecureRandom();
    var events = new EventBus();
    NodeKeys keys = NodeKeys.open(config, random);
    var memory = new HeapBudget(HeapLimits.ofProcess().requestBytes());
    KeyValueStore files = StoreOpener.location(config).openFiles();
    try (DatabaseServices services =
        DatabaseServices.open(
            config, keys, files, events, memory, InstantSource.system(), random)) {
      StoreDatabase database = services.engine().database();
      var recovery = new Recovery(database);
      if (options.backup != null && recovery.hasMissing()) {
        try (Transaction transaction = options.backup.begin(true)) {
          recovery.from(transaction, notes);
        }
      }
      boolean wereReached = true;
      if (!peers.isEmpty() && recovery.hasMissing()) {
        try (NetworkServices network =
            NetworkServices.open(
                config, keys, Objects.requireNonNull(keys.peer()), services, events, random)) {
          network.listen(null);
          wereReached = fetch(network.peers().replication(), recovery);
        }
      }
      boolean isGivenUp = options.isLossAccepted && wereReached;
      recovery.forEachPage(page -> {
        if (isGivenUp) {
          database.inspect(true, view -> page.forEach(lost -> report(lost.toFinding(view))));
          recovery.remove(page);
        }
      });
    }
  }

  /** Returns whether all peers were reached. */
  private boolean fetch(Replication replication, Recovery recovery) {
    boolean wereReached = true;
    boolean isComplete = true;
    for (PeerInfo peer : peers) {
      try {
        var source = new PeerRecovery(replication, recovery, peer, observer, notes);
        source.fetchLost();
        isComplete &= !recovery.hasMissing() || source.fetchDifferences();
      } catch (DefraException failure) {
        notes.accept("Fetching from " + peer.id() + " failed: " + failure.getMessage());
        wereReached = false;
      }
    }
    if (wereReached && isComplete && recovery.isListed("", "")) {
      recovery.remove(List.of(LostDocument.UNKNOWN));
      report(
          new Finding(Finding.Kind.LOST, "unsent commits", "possibly some that no named peer has"));
    }
    return wereReached;
  }

  private Observer observing(Consumer<Finding> action) {
    return new Observer() {
      @Override
      public void found(Finding finding) {
        if (finding.kind() != Finding.Kind.RULE) { // only a write can correct that
          action.accept(finding);
        }
      }

      @Override
      public void progress(String step, long items) {
        observer.progress(step, items);
      }

      @Override
      public void skippedValues(String type) {
        observer.skippedValues(type);
      }
    };
  }
}
