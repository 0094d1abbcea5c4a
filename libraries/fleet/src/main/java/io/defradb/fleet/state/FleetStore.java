package io.defradb.fleet.state;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.signed.Fields;
import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Stores a fleet's records in the local state of a database. Thread-safe. */
public record FleetStore(Database database) {
  /** A kind of entry; its letter begins the key. */
  public enum Table {
    CHARTER('c'),
    DESCRIPTION('d'),
    CERTIFICATE('s'),
    REVOCATION('r'),
    ASSIGNMENT('g'),
    TOKEN('k'),
    LAST_FILE('f'),
    DISPLACEMENT('x'),
    APPLIED('a'),
    RETENTION('t'),
    MEMBER('m'),
    HISTORY('h'),
    DEPARTURE('l'),
    EXAMINED('e'),
    MARK('n'),
    SUPPLIED('u'),
    RESTORED('b'),
    INVITATION('i');

    private final char letter;

    Table(char letter) {
      this.letter = letter;
    }

    private byte[] key(Bytes name) {
      return ByteBuffer.allocate(1 + name.length())
          .put((byte) letter)
          .put(name.unsafeArray())
          .array();
    }
  }

  /** The change of one entry; {@code value} is {@code null} to delete it. */
  public record Change(Table table, Bytes name, @Nullable Fields value) {}

  /** Returns all entries of a table. */
  public List<Fields> list(Table table) {
    try (Transaction transaction = database.begin(true)) {
      return transaction.local().list(LocalState.Space.FLEET, table.key(Bytes.EMPTY)).stream()
          .map(entry -> Fields.decode(Bytes.wrap(entry.value())))
          .toList();
    }
  }

  /**
   * Applies changes atomically. They survive a power failure, except for the frequent changes of
   * members, which are synced before the member gets its response.
   */
  public void write(List<Change> changes) {
    if (!changes.isEmpty()) {
      ConflictRetry.OWN.commit(
          database, transaction -> changes.forEach(change -> write(transaction.local(), change)));
    }
    if (changes.stream().anyMatch(change -> change.table != Table.MEMBER)) {
      database.sync();
    }
  }

  /** Applies changes like {@link #write}, and returns false if the disk is full. */
  public boolean writeUnlessFull(List<Change> changes) {
    try {
      write(changes);
      return true;
    } catch (DefraException failure) {
      if (failure.code() != ErrorCode.STORAGE_FULL) {
        throw failure;
      }
      return false;
    }
  }

  /** Returns the changes that empty some tables. */
  List<Change> removals(List<Table> tables) {
    List<Change> changes = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      for (Table table : tables) {
        transaction
            .local()
            .list(LocalState.Space.FLEET, table.key(Bytes.EMPTY))
            .forEach(
                entry ->
                    changes.add(
                        new Change(
                            table, Bytes.wrap(entry.key()).slice(1, entry.key().length), null)));
      }
    }
    return changes;
  }

  private static void write(LocalState local, Change change) {
    byte[] key = change.table.key(change.name);
    if (change.value == null) {
      local.delete(LocalState.Space.FLEET, key);
    } else {
      local.put(LocalState.Space.FLEET, key, change.value.encode().unsafeArray());
    }
  }
}
