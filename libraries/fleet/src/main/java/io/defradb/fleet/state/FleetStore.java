package io.defradb.fleet.state;

import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.account.NoticeStore;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalState;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stores a fleet's records in the local state of a database. Thread-safe. */
public record FleetStore(Database database) {
  /** A kind of entry; its letter begins the key. */
  public enum Table {
    CHARTER(RecordKind.FLEET_CHARTER, 'c'),
    DESCRIPTION(RecordKind.FLEET_DESCRIPTION, 'd'),
    CERTIFICATE(RecordKind.FLEET_SIGNED, 's'),
    REVOCATION(RecordKind.FLEET_SIGNED, 'r'),
    ASSIGNMENT(RecordKind.FLEET_SIGNED, 'g'),
    TOKEN(RecordKind.FLEET_STATE, 'k'),
    LAST_FILE(RecordKind.FLEET_STATE, 'f'),
    DISPLACEMENT(RecordKind.FLEET_STATE, 'x'),
    APPLIED(RecordKind.FLEET_STATE, 'a'),
    RETENTION(RecordKind.FLEET_STATE, 't'),
    MEMBER(RecordKind.FLEET_MEMBER, 'm'),
    HISTORY(RecordKind.FLEET_MEMBER, 'h'),
    DEPARTURE(RecordKind.FLEET_STATE, 'l'),
    EXAMINED(RecordKind.FLEET_SIGNED, 'e'),
    MARK(RecordKind.FLEET_STATE, 'n'),
    SUPPLIED(RecordKind.FLEET_STATE, 'u'),
    RESTORED(RecordKind.FLEET_STATE, 'b'),
    INVITATION(RecordKind.FLEET_INVITATION, 'i');

    private final RecordKind kind;
    private final char letter;

    Table(RecordKind kind, char letter) {
      this.kind = kind;
      this.letter = letter;
    }

    /** Returns the encoded entries by their names. */
    private LocalTable<Bytes, Bytes> entries() {
      return LocalTable.of(kind, letter, Codec.BYTES, Codec.BYTES);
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
        for (Bytes name : table.entries().keys(listed.local())) {
          Optional<Bytes> value = table.entries().get(later.local(), name);
          if (!value.equals(table.entries().get(own.local(), name))) {
            changes.add(new Change(table, name, value.map(Fields::decode).orElse(null)));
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
        table.entries().all(known.local()).entrySet().stream()
            .filter(it -> !table.entries().contains(own.local(), it.getKey()))
            .forEach(
                it -> changes.add(new Change(table, it.getKey(), Fields.decode(it.getValue()))));
      }
    }
    write(changes);
    return !changes.isEmpty();
  }

  private List<Bytes> fleetIds() {
    return list(Table.CHARTER).stream()
        .map(fields -> Charter.decode(SignedRecord.of(fields).payload()).fleetId())
        .toList();
  }

  /** Returns all entries of a table. */
  public List<Fields> list(Table table) {
    try (Transaction transaction = database.begin(true)) {
      return table.entries().values(transaction.local()).stream().map(Fields::decode).toList();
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
  public void write(List<Change> changes, Consumer<NoticeStore> related) {
    if (!changes.isEmpty()) {
      ConflictRetry.OWN.commit(
          database,
          transaction -> {
            changes.forEach(change -> write(transaction.local(), change));
            related.accept(new NoticeStore(transaction));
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
        table
            .entries()
            .keys(transaction.local())
            .forEach(name -> changes.add(new Change(table, name, null)));
      }
    }
    return changes;
  }

  private static void write(LocalState local, Change change) {

    if (change.value == null) {
      change.table.entries().delete(local, change.name);
    } else {
      change.table.entries().put(local, change.name, change.value.encode());
    }
  }
}
