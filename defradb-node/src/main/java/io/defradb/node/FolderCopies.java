package io.defradb.node;

import io.defradb.cache.LruMap;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.erasure.ErasureOrder;
import io.defradb.db.erasure.OtherCopies;
import io.defradb.http.endpoint.backup.WrittenExports;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionField;
import io.defradb.storage.rocksdb.StoreFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Finds the exports, backups and other stores below a node's folders that may have erased
 * documents. What cannot be searched counts as a copy. The node deletes no copy, because an
 * administrator has put it there. For one thread.
 */
final class FolderCopies implements OtherCopies {
  private static final Logger LOG = Loggers.get("node");
  private static final int FILES_MAX = 1_000_000;
  private static final int REMEMBERED_MAX = 1_000;
  private static final Duration RETRY = Duration.ofSeconds(30);
  private static final String REMEDY = ": delete it, or move it out of the node's folder";

  private final Path root;
  private final Path store;
  private final @Nullable Path exports;
  private final WrittenExports written;
  private final Function<ErasureOrder, List<String>> fields;
  private final int filesMax;

  /** The searches that have found a copy, by the ID of the order. */
  private final Map<String, Search> waiting = new LruMap<>(REMEMBERED_MAX);

  /** A finding, which holds until its file changes or until {@code retryMillis}. */
  private record Copy(Path file, long modifiedMillis, long retryMillis, String description) {
    boolean isCurrent() {
      return file.toFile().lastModified() == modifiedMillis
          && System.currentTimeMillis() < retryMillis;
    }
  }

  FolderCopies(NodeConfig config, WrittenExports written, Database database) {
    this(config, written, order -> fieldsOf(database, order), FILES_MAX);
  }

  FolderCopies(
      NodeConfig config,
      WrittenExports written,
      Function<ErasureOrder, List<String>> fields,
      int filesMax) {
    this.written = written;
    this.fields = fields;
    this.root = real(config.rootDirectory());
    this.store = real(config.store().directory());
    Path folder = config.api().backupFolder();
    this.exports = folder == null ? null : real(folder);
    this.filesMax = filesMax;
  }

  /** Returns the names of the fields in all versions of an order's collection. */
  private static List<String> fieldsOf(Database database, ErasureOrder order) {
    try (Transaction transaction = database.begin(true)) {
      return transaction.catalog().all().stream()
          .filter(version -> version.collectionId().equals(order.collectionId()))
          .flatMap(version -> version.fields().stream())
          .map(CollectionField::name)
          .toList();
    }
  }

  private static Path real(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException missing) {
      return path.toAbsolutePath().normalize();
    }
  }

  @Override
  public Optional<String> find(ErasureOrder order) {
    Search search = waiting.computeIfAbsent(order.id(), _ -> new Search());
    Copy copy = search.run(order);
    if (copy == null) {
      waiting.remove(order.id());
      if (!exportsElsewhere().isEmpty()) {
        LOG.atWarn()
            .addKeyValue("Order", order.id())
            .log(
                "An erasure does not cover the exports outside the root directory. Its status names them");
      }
      return Optional.empty();
    }
    return Optional.of(copy.description);
  }

  /** Returns the exports that the node has written outside its root, and those in their folder. */
  @Override
  public Map<Path, Instant> exportsElsewhere() {
    List<Path> files = new ArrayList<>();
    try {
      files.addAll(written.all());
      if (exports != null && Files.isDirectory(exports)) {
        try (Stream<Path> entries = Files.list(exports)) {
          entries.limit(REMEMBERED_MAX).forEach(files::add);
        }
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("Cannot list the exports outside the root directory", e);
    }
    Map<Path, Instant> times = new TreeMap<>();
    files.stream()
        .filter(file -> !file.startsWith(root) && Files.isRegularFile(file))
        .forEach(file -> times.put(file, Instant.ofEpochMilli(file.toFile().lastModified())));
    return times;
  }

  /** The repeated search for the documents of an order. */
  private final class Search {
    /** A time at which the store was free of the documents. The order itself can be much older. */
    private final Instant erased = Instant.now();

    private @Nullable Copy found;

    @Nullable Copy run(ErasureOrder order) {
      if (found == null || !found.isCurrent()) {
        var files = new CopySearch(new ExportSearch(order.docIds(), fields.apply(order)), erased);
        var walk = new Walk(files);
        try {
          walk.add(root);
          walk.add(store);
          walk.run();
        } catch (IOException e) {
          walk.visitFileFailed(root, e);
        }
        if (walk.found == null) {
          files.leftoverChunk().ifPresent(walk::noteLeftover);
        }
        found = walk.found;
      }
      return found;
    }
  }

  /** Visits files until it finds a copy. */
  private final class Walk extends SimpleFileVisitor<Path> {
    private final CopySearch files;
    private final Deque<Path> unsearched = new ArrayDeque<>();
    private final Set<Path> started = new HashSet<>();
    private int count;
    private @Nullable Copy found;

    Walk(CopySearch files) {
      this.files = files;
    }

    /** Adds a real path to the search, unless the search includes it. */
    void add(Path start) {
      if (started.stream().noneMatch(start::startsWith)) {
        started.add(start);
        unsearched.add(start);
      }
    }

    void run() throws IOException {
      while (found == null && !unsearched.isEmpty()) {
        Files.walkFileTree(unsearched.remove(), this);
      }
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
      if (++count > filesMax) {
        return giveUp(
            root,
            "the node searches only "
                + filesMax
                + " files below "
                + root
                + ": move the other files out");
      }
      try {
        if (attributes.isSymbolicLink() && Files.exists(file)) {
          add(file.toRealPath());
        }
        long modified = attributes.lastModifiedTime().toMillis();
        String copy = attributes.isRegularFile() ? describe(file) : null;
        if (copy == null) {
          return FileVisitResult.CONTINUE;
        }
        found = new Copy(file, modified, Long.MAX_VALUE, copy + REMEDY);
        return FileVisitResult.TERMINATE;
      } catch (IOException e) {
        return visitFileFailed(file, e);
      }
    }

    /** Every volume has a folder {@code lost+found}, which only root can read. */
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) {
      return failure instanceof NoSuchFileException || file.endsWith("lost+found")
          ? FileVisitResult.CONTINUE
          : giveUp(
              file, "the node cannot read " + file + ", which may have the documents" + REMEDY);
    }

    /** The finding is repeated later, because the chunk can belong to a running backup. */
    void noteLeftover(Path file) {
      giveUp(
          file,
          file
              + " has a part of a deleted or unfinished backup, which may have the documents. Delete all its parts, or move the target out of the node's folder");
    }

    private FileVisitResult giveUp(Path file, String description) {
      found =
          new Copy(
              file,
              file.toFile().lastModified(),
              System.currentTimeMillis() + RETRY.toMillis(),
              description);
      return FileVisitResult.TERMINATE;
    }

    private @Nullable String describe(Path file) throws IOException {
      Path folder = Objects.requireNonNull(file.getParent());
      String name = file.getFileName().toString();
      boolean isOwn = folder.equals(store) || StoreFolder.isTemporary(store, folder);
      if (isOwn && !CopySearch.isNamedAsCopy(name)) {
        return null;
      }
      boolean isExport = exports != null && file.startsWith(exports) && !file.startsWith(store);
      CopySearch.Finding finding = files.search(file, isExport);
      return finding == null ? null : finding.describe(file);
    }
  }
}
