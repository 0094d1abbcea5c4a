package io.defradb.db;

import io.defradb.acp.DocumentAccess;
import io.defradb.logging.TaskFailures;
import java.util.function.LongSupplier;

/**
 * Document access control by a service outside the node, which has the policies, owners and
 * relationships. It replaces the local engine for one database, and is closed with it. Thread-safe.
 */
public interface ExternalAccess extends AutoCloseable {
  /** Identifies the service. A store with protected collections is opened with that one only. */
  String name();

  /**
   * Starts the background work, before the first call of {@link #within}.
   *
   * @param lastSeq returns the highest sequence number of the log
   * @param failures counts the failures of the background work
   */
  void start(Database database, LongSupplier lastSeq, TaskFailures failures);

  /** Returns the permissions for a transaction that has just begun. It must not block. */
  Session within(Transaction transaction);

  @Override
  void close();

  /**
   * The permissions within one transaction. Its methods may wait for the service, and throw BUSY if
   * they cannot decide.
   */
  interface Session extends DocumentAccess {
    /** Registers the transaction's new documents. If it throws, nothing is committed. */
    void beforeCommit();

    @Override
    default boolean isExternal() {
      return true;
    }
  }
}
