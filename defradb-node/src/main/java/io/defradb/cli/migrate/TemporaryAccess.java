package io.defradb.cli.migrate;

import io.defradb.cli.command.CommandException;
import io.defradb.cli.migrate.ProtectedDocuments.Grant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the read permissions that {@code defradb migrate} grants the new node on the old node's
 * access-controlled documents, and revokes them afterwards. The access is revoked when this object
 * is closed or the process is stopped. For use by one thread and the shutdown hook.
 */
final class TemporaryAccess implements AutoCloseable {
  private final ProtectedDocuments documents;
  private final List<String> granted = new ArrayList<>();
  private final Thread atShutdown = new Thread(this::revoke, "take back access");
  private boolean isOver;

  TemporaryAccess(ProtectedDocuments documents) {
    this.documents = documents;
    try {
      Runtime.getRuntime().addShutdownHook(atShutdown);
    } catch (IllegalStateException shuttingDown) {
      throw stopped(shuttingDown);
    }
  }

  /**
   * Grants temporary access to one document.
   *
   * @throws CommandException if the process is about to end
   */
  synchronized Grant grant(String docId) throws IOException {
    if (isOver) {
      throw stopped(null);
    }
    Grant grant = documents.grant(docId);
    if (grant instanceof Grant.Granted now && now.isNew()) {
      granted.add(docId);
    }
    return grant;
  }

  private synchronized void revoke() {
    isOver = true;
    granted.removeIf(documents::revoke);
  }

  @Override
  public synchronized void close() {
    revoke();
    try {
      Runtime.getRuntime().removeShutdownHook(atShutdown);
    } catch (IllegalStateException shuttingDown) {
      // the shutdown is running the hook, which finds nothing left to revoke
    }
    if (!granted.isEmpty()) {
      throw new CommandException(
          "the old node has not revoked the relation %s of %s to %d documents, such as %s: delete it there"
              .formatted(
                  documents.relation(), documents.reader(), granted.size(), granted.getFirst()));
    }
  }

  private static CommandException stopped(@Nullable Throwable cause) {
    return new CommandException("the migration was stopped", cause);
  }
}
