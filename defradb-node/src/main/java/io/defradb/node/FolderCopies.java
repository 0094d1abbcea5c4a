package io.defradb.node;

import io.defradb.cache.LruMap;
import io.defradb.db.erasure.ErasureOrder;
import io.defradb.db.erasure.OtherCopies;
import io.defradb.logging.Loggers;
import io.defradb.storage.rocksdb.StoreFolder;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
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

  /** Manifests of backups, archives and heap dumps, whose content the node does not search. */
  private static final Pattern OPAQUE =
      Pattern.compile(
          "(?i)\\d{8}-[0-9a-f]{16}\\.json|.*\\.(tar(\\.\\w+)?|tgz|7z|rar|bz2|xz|zst|lz4|gpg|age|hprof)");

  private final Path root;
  private final Path store;
  private final @Nullable Path exports;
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

  FolderCopies(NodeConfig config) {
    this(config, FILES_MAX);
  }

  FolderCopies(NodeConfig config, int filesMax) {
    this.root = real(config.rootDirectory());
    this.store = real(config.store().directory());
    Path folder = config.api().backupFolder();
    this.exports = folder == null ? null : real(folder);
    this.filesMax = filesMax;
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
    Search search = waiting.computeIfAbsent(order.id(), any -> new Search());
    Copy copy = search.run(order);
    if (copy == null) {
      waiting.remove(order.id());
      if (exports != null && !exports.startsWith(root)) {
        LOG.atWarn()
            .addKeyValue("Order", order.id())
            .addKeyValue("Folder", exports)
            .log(
                "An erasure does not cover the exports outside the root directory. Delete those that have its documents");
      }
      return Optional.empty();
    }
    return Optional.of(copy.description);
  }

  /** The repeated search for the documents of an order. */
  private final class Search {
    /** A time at which the store was free of the documents. The order itself can be much older. */
    private final long erasedMillis = System.currentTimeMillis();

    private @Nullable Copy found;

    @Nullable Copy run(ErasureOrder order) {
      if (found == null || !found.isCurrent()) {
        var walk = new Walk(new ExportSearch(order.docIds()), erasedMillis);
        try {
          Files.walkFileTree(root, walk);
          if (walk.found == null && !store.startsWith(root)) {
            Files.walkFileTree(store, walk);
          }
        } catch (IOException e) {
          walk.visitFileFailed(root, e);
        }
        found = walk.found;
      }
      return found;
    }
  }

  /** Visits files until it finds a copy. */
  private final class Walk extends SimpleFileVisitor<Path> {
    private final ExportSearch documents;
    private final long erasedMillis;
    private int count;
    private @Nullable Copy found;

    Walk(ExportSearch documents, long erasedMillis) {
      this.documents = documents;
      this.erasedMillis = erasedMillis;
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
        long modified = attributes.lastModifiedTime().toMillis();
        String copy = attributes.isRegularFile() ? describe(file, modified) : null;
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

    private FileVisitResult giveUp(Path file, String description) {
      found =
          new Copy(
              file,
              file.toFile().lastModified(),
              System.currentTimeMillis() + RETRY.toMillis(),
              description);
      return FileVisitResult.TERMINATE;
    }

    private @Nullable String describe(Path file, long modifiedMillis) throws IOException {
      Path folder = Objects.requireNonNull(file.getParent());
      String name = file.getFileName().toString();
      boolean isOwn = folder.equals(store) || StoreFolder.isTemporary(store, folder);
      if (name.equals("CURRENT") && !isOwn) {
        return "the store in " + folder + " may have the documents";
      }
      if (OPAQUE.matcher(name).matches()) {
        return modifiedMillis <= erasedMillis
            ? "the backup or dump " + file + " may have the documents"
            : null;
      }
      if (isOwn && !ExportSearch.isNamedAsExport(name)) {
        return null;
      }
      boolean isExport = exports != null && file.startsWith(exports) && !file.startsWith(store);
      return documents.isIn(file, isExport) ? "the export " + file + " has the documents" : null;
    }
  }
}
