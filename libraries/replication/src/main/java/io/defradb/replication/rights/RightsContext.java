package io.defradb.replication.rights;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Host;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The resources that all parts of the rights exchange share.
 *
 * @param workers run the tasks that read or write the store
 */
record RightsContext(
    Host host,
    Database database,
    RightsPeers peers,
    KnownRights known,
    Executor workers,
    InstantSource clock) {
  /** Returns whether a stage has failed with this code. */
  static boolean hasCode(@Nullable Throwable failure, ErrorCode code) {
    return cause(failure) instanceof DefraException known && known.code() == code;
  }

  /** Returns the exception with which a stage has failed, without its wrapper. */
  static @Nullable Throwable cause(@Nullable Throwable failure) {
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }

  /** Runs a task on a worker. The result fails if no worker is available. */
  <T> CompletionStage<T> later(Supplier<T> task) {
    return CompletableFuture.completedFuture(task).thenApplyAsync(Supplier::get, workers);
  }

  <T> T read(Function<Transaction, T> task) {
    try (Transaction transaction = database.begin(true)) {
      return task.apply(transaction);
    }
  }

  /** Commits the changes of {@code task}, which runs again after a conflict. */
  void write(Origin origin, Consumer<Transaction> task) {
    ConflictRetry.OWN.execute(
        () -> {
          try (Transaction transaction = database.begin(origin)) {
            task.accept(transaction);
            transaction.commit();
          }
        });
  }
}
