package io.defradb.replication.gate.reader;

import io.defradb.db.log.LogCursor;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.document.DocIds;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LogPosition;
import io.defradb.replication.LoggedCollection;
import io.defradb.replication.gate.Inheritance;
import io.defradb.replication.gate.PeerView;
import io.defradb.replication.gate.reader.SentRequest.Selection;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The commits that a node has received from one peer or that the peer has signed, in one part of
 * its log. It is encoded as the CBOR array {@code [position, more, [[collection ID, name, DocID,
 * CID, relayed?]*], ([DID*], scope)?]}.
 *
 * @param position the end of the part; only the node that has the log can interpret it
 * @param commits without those that are parents of others in the page
 * @param relayed the commits that are only listed for their signature, because other nodes have
 *     delivered them
 * @param predecessors the DIDs of the devices that the peer replaces, whose commits are listed too
 * @param scope see {@link Inheritance#scope}
 */
public record SentPage(
    Bytes position,
    boolean isMore,
    List<SentCommit> commits,
    Set<Cid> relayed,
    List<String> predecessors,
    long scope) {
  private static final int ENTRIES_MAX = 10_000;
  private static final int COMMITS_MAX = 256;

  /** The tolerated difference between the clocks of two machines that the peer has asked. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

  public SentPage {
    commits = List.copyOf(commits);
    relayed = Set.copyOf(relayed);
    predecessors = List.copyOf(predecessors);
  }

  /**
   * Reads the commits that a peer has sent or signed, without the documents that may not be named
   * to it.
   */
  public static SentPage read(PeerView view, SentRequest request) {
    Selection selection = request.selection();
    LogReader log = view.transaction().log();
    long last = selection == Selection.NONE ? log.newestSeq() : start(request.after(), log);
    long limit = LogPosition.seq(request.end(), log);
    long newest = limit == 0 ? log.newestSeq() : limit;
    int examined = 0;
    Instant signedFrom =
        selection == Selection.SENT_OR_SIGNED
            ? LogPosition.time(request.newest()).minus(CLOCK_SKEW)
            : Instant.MAX;
    var inheritance = new Inheritance(view);
    Map<Cid, LogEntry> sent = new LinkedHashMap<>();
    Set<Cid> relayed = new HashSet<>();
    try (LogCursor entries =
        view.transaction()
            .slices()
            .after(last, view.contributions(selection == Selection.SENT_OR_SIGNED))) {
      DocId created = null;
      for (LogEntry entry = entries.next();
          entry != null && last < newest;
          entry = entries.next()) {
        // The first commit of a keyed document has only the key, so the values stay in its page.
        boolean isPageFull = examined++ >= ENTRIES_MAX || sent.size() >= COMMITS_MAX;
        if (isPageFull && (created == null || !created.equals(entry.docId()))) {
          break;
        }
        if (entry.height() == 1) {
          created = entry.docId();
        } else if (entry.height() > 2) {
          created = null;
        }
        last = Math.min(entry.seq(), newest);
        Cid cid = entry.cid();
        if (cid == null || entry.seq() > newest) {
          continue;
        }
        boolean isSent =
            (selection != Selection.INHERITED && view.hasDelivered(entry))
                || inheritance.lists(entry);
        if (!isSent
            && entry.origin() instanceof Origin.Remote
            && entry.time().isAfter(signedFrom)
            && view.hasContributed(entry)) {
          relayed.add(cid);
        }
        if (isSent || relayed.contains(cid)) {
          entry.heads().forEach(sent::remove);
          sent.put(cid, entry);
        }
      }
    }
    List<SentCommit> commits = new ArrayList<>();
    sent.forEach((cid, entry) ->
        named(view, entry)
            .ifPresent(it ->
                commits.add(new SentCommit(it.collectionId(), it.name(), entry.docId(), cid))));
    return new SentPage(
        LogPosition.after(last, log),
        last < newest,
        commits,
        relayed,
        inheritance.signers(),
        inheritance.scope());
  }

  /**
   * Returns the entry after which a page begins. A restored log lacks the position, but its entries
   * from before the position's time were in the former log too, so the peer has examined them.
   */
  private static long start(Bytes position, LogReader log) {
    long low = LogPosition.seq(position, log);
    long high = low > 0 ? low : Math.min(LogPosition.claimedSeq(position), log.newestSeq());
    Instant examined = LogPosition.time(position).minus(CLOCK_SKEW);
    while (low < high) {
      long middle = low + (high - low + 1) / 2;
      if (log.next(middle - 1).filter(it -> it.time().isBefore(examined)).isPresent()) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  /**
   * Returns an entry's collection if the entry is listed. A protected one's own commits never are.
   */
  private static Optional<CollectionVersion> named(PeerView view, LogEntry entry) {
    DocId docId = entry.docId();
    if (docId == null) {
      return LoggedCollection.active(view.transaction(), entry)
          .filter(active -> active.policy() == null);
    }
    return view.transaction()
        .commits()
        .heads(docId)
        .filter(heads -> !heads.composite().isEmpty() && view.mayName(heads.collectionId(), docId))
        .flatMap(heads -> view.transaction().catalog().activeById(heads.collectionId()));
  }

  public Bytes encode() {
    var out =
        new CborWriter(256)
            .arrayHeader(predecessors.isEmpty() ? 3 : 5)
            .bytes(position)
            .bool(isMore)
            .arrayHeader(commits.size());
    for (SentCommit commit : commits) {
      boolean isRelayed = relayed.contains(commit.cid());
      out.arrayHeader(isRelayed ? 5 : 4)
          .text(commit.collectionId())
          .text(commit.collection())
          .text(commit.document())
          .bytes(commit.cid().toBytes());
      if (isRelayed) {
        out.bool(true);
      }
    }
    if (!predecessors.isEmpty()) {
      out.arrayHeader(predecessors.size());
      predecessors.forEach(out::text);
      out.unsigned(scope);
    }
    return Bytes.wrap(out.toBytes());
  }

  /** Decodes a page. Throws INVALID_CBOR, INVALID_CID or INVALID_DOC_ID. */
  public static SentPage decode(Bytes message) {
    var in = new CborReader(message.unsafeArray(), 0, message.length());
    int length = in.arrayHeader();
    Bytes position = in.bytes();
    boolean isMore = in.bool();
    List<SentCommit> commits = new ArrayList<>();
    Set<Cid> relayed = new HashSet<>();
    for (int i = in.arrayHeader(); i > 0; i--) {
      int elements = in.arrayHeader();
      String collectionId = in.text();
      String collection = in.text();
      String docId = in.text();
      Cid cid = Cid.fromBytes(in.bytes().toArray());
      commits.add(
          new SentCommit(
              collectionId, collection, docId.isEmpty() ? null : DocIds.parse(docId), cid));
      if (elements > 4 && in.bool()) {
        relayed.add(cid);
      }
    }
    List<String> predecessors = new ArrayList<>();
    for (int i = length > 3 ? in.arrayHeader() : 0; i > 0; i--) {
      predecessors.add(in.text());
    }
    return new SentPage(
        position, isMore, commits, relayed, predecessors, length > 4 ? in.unsigned() : 0);
  }
}
