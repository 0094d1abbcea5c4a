package io.defradb.fleet.state;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.LocalState;
import io.defradb.db.Transaction;
import io.defradb.db.account.AccountStore;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.multiformats.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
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

  /** Returns whether the node has joined or founded a fleet. */
  public boolean isMember() {
    return !list(Table.CHARTER).isEmpty();
  }

  /**
   * Gives a restored member the signed records of a later state of its store, as a hub would send
   * them, and the later state of its invitations. Returns whether anything has changed.
   */
  public boolean adopt(FleetStore newer) {
    if (!isMember() || !fleetIds().equals(newer.fleetIds())) {
      return false;
    }
    List<Change> changes = new ArrayList<>();
    try (Transaction own = database.begin(true);
        Transaction later = newer.database.begin(true)) {
      for (Table table :
          List.of(
              Table.CHARTER,
              Table.DESCRIPTION,
              Table.CERTIFICATE,
              Table.REVOCATION,
              Table.ASSIGNMENT,
              Table.EXAMINED,
              Table.INVITATION)) {
        Transaction listed = table == Table.INVITATION ? own : later;
        for (LocalState.Entry entry :
            listed.local().list(LocalState.Space.FLEET, table.key(Bytes.EMPTY))) {
          byte[] key = entry.key();
          byte[] value = later.local().get(LocalState.Space.FLEET, key);
          if (!Arrays.equals(value, own.local().get(LocalState.Space.FLEET, key))) {
            changes.add(changeOf(table, key, value));
          }
        }
      }
    }
    write(changes);
    return adoptMembers(newer) || !changes.isEmpty();
  }

  /**
   * Adds the members and revocations that only another state of the store has, and returns whether
   * there were any.
   */
  public boolean adoptMembers(FleetStore other) {
    if (!isMember() || !fleetIds().equals(other.fleetIds())) {
      return false;
    }
    List<Change> changes = new ArrayList<>();
    try (Transaction own = database.begin(true);
        Transaction known = other.database.begin(true)) {
      for (Table table : List.of(Table.REVOCATION, Table.MEMBER, Table.HISTORY)) {
        known.local().list(LocalState.Space.FLEET, table.key(Bytes.EMPTY)).stream()
            .filter(entry -> own.local().get(LocalState.Space.FLEET, entry.key()) == null)
            .forEach(entry -> changes.add(changeOf(table, entry.key(), entry.value())));
      }
    }
    write(changes);
    return !changes.isEmpty();
  }

  private static Change changeOf(Table table, byte[] storedKey, byte @Nullable [] value) {
    return new Change(
        table,
        Bytes.wrap(storedKey).slice(1, storedKey.length),
        value == null ? null : Fields.decode(Bytes.wrap(value)));
  }

  private List<Bytes> fleetIds() {
    return list(Table.CHARTER).stream()
        .map(fields -> Charter.decode(SignedRecord.of(fields).payload()).fleetId())
        .toList();
  }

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
    write(changes, account -> {});
  }

  /** Applies changes, if there are any, in one transaction with the writes of {@code related}. */
  public void write(List<Change> changes, Consumer<AccountStore> related) {
    if (!changes.isEmpty()) {
      ConflictRetry.OWN.commit(
          database,
          transaction -> {
            changes.forEach(change -> write(transaction.local(), change));
            related.accept(new AccountStore(transaction));
          });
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
