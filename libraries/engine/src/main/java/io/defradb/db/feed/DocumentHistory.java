package io.defradb.db.feed;

import io.defradb.acp.Principal;
import io.defradb.db.CommitAccess;
import io.defradb.db.CommitReader;
import io.defradb.db.Transaction;
import io.defradb.db.feed.FeedQuery.Detail;
import io.defradb.db.feed.FeedQuery.Part;
import io.defradb.db.log.LogEntry;
import io.defradb.document.DocId;
import io.defradb.document.JsonWriter;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads one page of the change feed entries of a document, the newest first. It follows the links
 * between the commits, so its cost does not depend on the size of the log. A node applies parents
 * before their children, so the pending commit with the highest sequence number is the next one.
 */
final class DocumentHistory {
  /** A page ends after the entry that exceeds this size. */
  private static final int PAGE_BYTES = 1 << 20;

  private final Transaction transaction;
  private final CommitReader commits;
  private final DocId docId;
  private final CommitAccess access;
  private final EntryAccess rights;
  private final VersionFields.Cache versions = new VersionFields.Cache();
  private final NavigableMap<Long, Commit> pending = new TreeMap<>();

  private record Commit(Cid cid, LogEntry entry, VersionFields fields) {}

  DocumentHistory(Transaction transaction, Principal principal, DocId docId) {
    this.transaction = transaction;
    this.commits = transaction.commits();
    this.docId = docId;
    this.access = new CommitAccess(transaction, principal);
    this.rights = new EntryAccess(transaction, principal);
  }

  /** Returns the page. A document that the principal may not read looks like an unknown one. */
  JsonWriter page(List<Cid> from, int limit) {
    if (access.isVisible(docId)) {
      commits
          .compositeHeads(docId)
          .ifPresent(heads -> (from.isEmpty() ? heads : from).forEach(this::add));
    }
    boolean isCut = !pending.isEmpty() && commits.isCut(docId);
    var entries = new EntryJson(Set.of(Part.BEFORE, Part.AFTER, Part.CONFLICTS), Detail.FULL);
    var json = new JsonWriter().beginObject().name("results").beginArray();
    try (var images = new EntryImages(transaction.log())) {
      for (int n = 0; n < limit && json.length() < PAGE_BYTES && !pending.isEmpty(); n++) {
        Commit next = pending.pollLastEntry().getValue();
        FoldedEntry entry = FoldedEntry.of(next.entry);
        images.moveTo(entry, rights.hiddenFields(next.entry, next.fields));
        entry = entry.withoutConflicts(images.hidden());
        json.raw(entries.write(entry, next.fields, transaction, images, access));
        next.entry.heads().forEach(this::add);
      }
    }
    json.endArray().name("next").beginArray();
    pending.values().forEach(commit -> json.string(commit.cid.toString()));
    return json.endArray().name("cut").bool(isCut).endObject();
  }

  /** Ignores blocks that are removed, hidden, or not commits of this document. */
  private void add(Cid cid) {
    LogEntry entry = commits.entry(cid).orElse(null);
    if (entry == null || !cid.equals(entry.cid()) || !docId.equals(entry.docId())) {
      return;
    }
    VersionFields fields = versions.find(entry, transaction);
    if (fields != null && rights.mayRead(entry, fields.version())) {
      pending.put(entry.seq(), new Commit(cid, entry, fields));
    }
  }
}
