package io.defradb.db.log;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a log entry that usually repeat. A frame stores each shape once.
 *
 * @param flags say which other parts the entry has
 */
record EntryShape(
    LogEntry.Kind kind,
    LogEntry.Op op,
    int flags,
    int txnSize,
    Origin origin,
    String schemaVersionId,
    List<String> fields,
    @Nullable String signer,
    @Nullable String user) {
  static final int HAS_CID = 1;

  /** The commit is the last block of a record's first entry, and its CID is not stored. */
  static final int CID_OF_BLOCK = 1 << 1;

  /** The only parent is the commit of the record's first entry. */
  static final int FOLLOWS_FIRST = 1 << 2;

  static final int IS_DELETED = 1 << 3;
  static final int IS_WAITING = 1 << 4;
  static final int HAS_CONFLICTS = 1 << 5;
  private static final int HAS_SIGNER = 1 << 6;
  private static final int HAS_USER = 1 << 7;
  private static final LogEntry.Kind[] KINDS = LogEntry.Kind.values();
  private static final LogEntry.Op[] OPS = LogEntry.Op.values();

  /** Returns the shape of an entry. {@code cidFlags} say how its CID and parents are stored. */
  static EntryShape of(LogEntry entry, int cidFlags) {
    return new EntryShape(
        entry.kind(),
        entry.op(),
        cidFlags
            | (entry.isDeleted() ? IS_DELETED : 0)
            | (entry.isWaitingForKey() ? IS_WAITING : 0)
            | (entry.conflicts().isEmpty() ? 0 : HAS_CONFLICTS)
            | (entry.signer() == null ? 0 : HAS_SIGNER)
            | (entry.user() == null ? 0 : HAS_USER),
        entry.txnSize(),
        entry.origin(),
        entry.schemaVersionId(),
        entry.fields(),
        entry.signer(),
        entry.user());
  }

  boolean has(int flag) {
    return (flags & flag) != 0;
  }

  void write(ByteSink out, SymbolWriter symbols) {
    out.octet(kind.ordinal()).octet(op.ordinal()).octet(flags).varint(txnSize);
    LogCodec.writeOrigin(out, origin, text -> symbols.write(out, text));
    symbols.write(out, schemaVersionId);
    out.varint(fields.size());
    fields.forEach(field -> symbols.write(out, field));
    if (signer != null) {
      symbols.write(out, signer);
    }
    if (user != null) {
      symbols.write(out, user);
    }
  }

  static EntryShape read(ByteSource in, SymbolReader symbols) {
    LogEntry.Kind kind = in.oneOf(KINDS);
    LogEntry.Op op = in.oneOf(OPS);
    int flags = in.octet();
    return new EntryShape(
        kind,
        op,
        flags,
        in.small(),
        LogCodec.readOrigin(in, symbols::text),
        symbols.text(in),
        List.copyOf(in.list(symbols::text)),
        (flags & HAS_SIGNER) == 0 ? null : symbols.text(in),
        (flags & HAS_USER) == 0 ? null : symbols.text(in));
  }
}
