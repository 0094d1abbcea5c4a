package io.defradb.fleet.hub;

import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.NewestCommit;
import io.defradb.db.account.PendingDocuments;
import io.defradb.document.DocId;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.ReportMark;
import io.defradb.fleet.signed.Fields;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Warning;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes the account in a report. It counts what it omits, and limits what it decodes. */
final class AccountCodec {
  private static final int ENTRIES_MAX = 32;
  private static final int WARNINGS_MAX = 8;
  private static final int PENDING_MAX = 8;
  private static final int COMMITS_MAX = ENTRIES_MAX + PENDING_MAX;
  private static final int HUBS_MAX = 64;
  private static final int LABEL_LENGTH_MAX = 64;
  private static final int NAME_LENGTH_MAX = 256;
  private static final int DETAIL_LENGTH_MAX = 400;

  /** Sums of such counts cannot overflow. */
  private static final long COUNT_MAX = 1L << 48;

  private AccountCodec() {}

  /** Returns an empty map for an account with nothing to report. Losses come first. */
  static Fields encode(MemberAccount account) {
    List<AccountEntry> entries =
        account.entries().stream()
            .sorted(Comparator.comparing(AccountEntry::state).reversed())
            .toList();
    List<Warning> warnings = account.warnings();
    ReportMark mark = account.mark();
    return new Fields()
        .put(
            "e",
            unlessEmpty(entries.stream().limit(ENTRIES_MAX).map(AccountCodec::encode).toList()))
        .put(
            "w",
            unlessEmpty(warnings.stream().limit(WARNINGS_MAX).map(AccountCodec::encode).toList()))
        .put("E", unlessZero(account.omittedEntries() + Math.max(0, entries.size() - ENTRIES_MAX)))
        .put(
            "W",
            unlessZero(account.omittedWarnings() + Math.max(0, warnings.size() - WARNINGS_MAX)))
        .put("b", unlessZero(account.behind().toSeconds()))
        .put("s", account.source().isEmpty() ? null : account.source())
        .put("h", unlessEmpty(account.hubsBehind()))
        .put("a", unlessZero(account.acknowledgedWithheld()))
        .put(
            "p",
            unlessEmpty(
                account.pending().stream().limit(PENDING_MAX).map(AccountCodec::encode).toList()))
        .put(
            "g",
            unlessEmpty(
                account.revokedNeighbours().stream().limit(MemberAccount.NEIGHBOURS_MAX).toList()))
        .put("f", unlessZero(100L - account.roomPercent()))
        .put("u", account.isUnchecked() ? true : null)
        .put("m", mark == null ? null : mark.number())
        .put(
            "N",
            mark == null
                ? null
                : unlessEmpty(
                    mark.commits().stream().limit(COMMITS_MAX).map(AccountCodec::encode).toList()));
  }

  private static Fields encode(NewestCommit commit) {
    return new Fields()
        .put("r", commit.reason())
        .put("c", commit.collection())
        .put("d", commit.docId().text())
        .put("i", Bytes.wrap(commit.cid().toBytes()))
        .put(
            "h",
            unlessEmpty(commit.ownHeads().stream().map(it -> Bytes.wrap(it.toBytes())).toList()));
  }

  private static Fields encode(PendingDocuments pending) {
    return new Fields()
        .put("c", pending.collection())
        .put("n", pending.count())
        .put("d", pending.sample().text());
  }

  private static Fields encode(AccountEntry entry) {
    return new Fields()
        .put("l", entry.state() == AccountEntry.State.LOST)
        .put("r", entry.reason())
        .put("c", entry.collection())
        .put("n", entry.count())
        .put("d", entry.samples())
        .put("q", unlessZero(entry.acknowledgedSeq()));
  }

  private static Fields encode(Warning warning) {
    return new Fields()
        .put("r", warning.cause())
        .put("c", warning.collection())
        .put("n", warning.count())
        .put("d", warning.samples())
        .put("x", printable(warning.detail(), DETAIL_LENGTH_MAX))
        .put("t", warning.since());
  }

  static MemberAccount decode(Fields fields) {
    List<Fields> entries = fields.list("e", Fields.class);
    List<Fields> warnings = fields.list("w", Fields.class);
    return new MemberAccount(
        entries.stream().limit(ENTRIES_MAX).map(AccountCodec::decodeEntry).toList(),
        warnings.stream().limit(WARNINGS_MAX).map(AccountCodec::decodeWarning).toList(),
        count(fields, "E") + Math.max(0, entries.size() - ENTRIES_MAX),
        count(fields, "W") + Math.max(0, warnings.size() - WARNINGS_MAX),
        Duration.ofSeconds(Math.min(count(fields, "b"), Integer.MAX_VALUE)),
        fields.has("s") ? printable(fields.text("s"), NAME_LENGTH_MAX) : "",
        labels(fields, "h", HUBS_MAX),
        count(fields, "a"),
        fields.list("p", Fields.class).stream()
            .limit(PENDING_MAX)
            .map(AccountCodec::decodePending)
            .toList(),
        fields.has("u"),
        labels(fields, "g", MemberAccount.NEIGHBOURS_MAX),
        fields.has("m")
            ? new ReportMark(
                count(fields, "m"),
                fields.list("N", Fields.class).stream()
                    .limit(COMMITS_MAX)
                    .map(AccountCodec::decodeCommit)
                    .toList())
            : null,
        (int) Math.max(0, 100 - count(fields, "f")));
  }

  private static NewestCommit decodeCommit(Fields fields) {
    return new NewestCommit(
        printable(fields.text("r"), LABEL_LENGTH_MAX),
        printable(fields.text("c"), NAME_LENGTH_MAX),
        new DocId(printable(fields.text("d"), LABEL_LENGTH_MAX)),
        Cid.fromBytes(fields.bytes("i").unsafeArray()),
        fields.list("h", Bytes.class).stream()
            .limit(NewestCommit.HEADS_MAX)
            .map(it -> Cid.fromBytes(it.unsafeArray()))
            .toList());
  }

  private static PendingDocuments decodePending(Fields fields) {
    return new PendingDocuments(
        printable(fields.text("c"), NAME_LENGTH_MAX),
        count(fields, "n"),
        new DocId(printable(fields.text("d"), LABEL_LENGTH_MAX)));
  }

  private static AccountEntry decodeEntry(Fields fields) {
    return new AccountEntry(
        fields.isSet("l") ? AccountEntry.State.LOST : AccountEntry.State.WITHHELD,
        printable(fields.text("r"), LABEL_LENGTH_MAX),
        printable(fields.text("c"), NAME_LENGTH_MAX),
        count(fields, "n"),
        labels(fields, "d", AccountEntry.SAMPLES_MAX),
        count(fields, "q"));
  }

  private static Warning decodeWarning(Fields fields) {
    return new Warning(
        printable(fields.text("r"), LABEL_LENGTH_MAX),
        printable(fields.text("c"), NAME_LENGTH_MAX),
        count(fields, "n"),
        labels(fields, "d", AccountEntry.SAMPLES_MAX),
        printable(fields.text("x"), DETAIL_LENGTH_MAX),
        fields.time("t"));
  }

  private static long count(Fields fields, String key) {
    return fields.has(key) ? Math.clamp(fields.number(key), 0L, COUNT_MAX) : 0;
  }

  private static List<String> labels(Fields fields, String key, int max) {
    return fields.list(key, String.class).stream()
        .limit(max)
        .map(text -> printable(text, LABEL_LENGTH_MAX))
        .toList();
  }

  /** Returns ASCII text, which is safe as the label of a metric. */
  private static String printable(String text, int max) {
    return (text.length() <= max ? text : text.substring(0, max - 3) + "...")
        .replaceAll("[^ -~]", "?");
  }

  private static @Nullable List<?> unlessEmpty(List<?> items) {
    return items.isEmpty() ? null : items;
  }

  private static @Nullable Long unlessZero(long number) {
    return number == 0 ? null : number;
  }
}
