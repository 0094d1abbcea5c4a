package io.defradb.replication.job.retention;

import io.defradb.db.EvictedWrites;
import io.defradb.db.Transaction;
import io.defradb.db.retention.marker.Eviction;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Fetches an evicted document for a waiting writer, if a keeper is connected. Thread-safe. */
public final class ReturnsForWrites implements EvictedWrites {
  private final DocumentReturns returns;

  /** The thread of the event loop, which would wait for itself. */
  private final AtomicReference<Thread> loop = new AtomicReference<>();

  public ReturnsForWrites(DocumentReturns returns) {
    this.returns = returns;
    returns.host().loop().run(() -> loop.set(Thread.currentThread()));
  }

  @Override
  public boolean bringBack(DefraException eviction, Duration patience) {
    if (!(eviction.context().get("DocID") instanceof DocId docId)
        || Thread.currentThread().equals(loop.get())) {
      return false;
    }
    Object name = eviction.context().get("Collection");
    CollectionVersion collection =
        returns.database().read(it -> find(it, name, docId)).orElse(null);
    if (collection == null
        || returns.keepers(collection).stream()
            .noneMatch(it -> returns.host().isConnected(it.id()))) {
      return false;
    }
    try {
      return returns
          .bringBackOwn(collection, List.of(docId))
          .toCompletableFuture()
          .get(patience.toNanos(), TimeUnit.NANOSECONDS)
          .isEmpty();
    } catch (ExecutionException unavailable) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw underway(docId);
    } catch (TimeoutException slow) {
      throw underway(docId);
    }
  }

  /** Finds a document's collection, unless it is lost: a request would remove its marker. */
  private static Optional<CollectionVersion> find(
      Transaction transaction, @Nullable Object name, DocId docId) {
    return transaction.catalog().active().stream()
        .filter(it -> !it.isView())
        .filter(it -> {
          Eviction marker = transaction.markers().of(it.collectionId(), docId).eviction();
          return marker == null
              ? it.name().equals(name) || transaction.commits().tip(it, docId).isPresent()
              : !marker.isUnobtainable();
        })
        .findFirst();
  }

  private static DefraException underway(DocId docId) {
    return new DefraException(
        ErrorCode.BUSY,
        "the evicted document is being fetched back: repeat the write",
        "DocID",
        docId);
  }
}
