package io.defradb.replication.restore;

import io.defradb.db.Catalog;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.LogEntry;
import io.defradb.db.log.LogReader;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.LogPosition;
import io.defradb.replication.docsync.HeadSource;
import io.defradb.replication.rpc.RpcClient;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Tells a peer which commits this node has received from it, and requests the same from peers, with
 * the gRPC method {@value #METHOD}. Thread-safe and non-blocking.
 *
 * <p>A request is a CBOR array. With a position in the log, the response is the next {@link
 * SentPage}; an empty position is the beginning. Without one, it has only the position of the end.
 * A second position ends the pages there, if the log has it.
 */
public final class SentCommits {
  public static final String METHOD = "GetSentCommits";

  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int ENTRIES_MAX = 10_000;
  private static final int COMMITS_MAX = 256;

  private final Database database;
  private final HeadSource visible;
  private final RpcClient client;
  private final Executor workers;

  /** Creates the service. {@code visible} omits the documents that a peer may not read. */
  public SentCommits(Database database, HeadSource visible, RpcClient client, Executor workers) {
    this.database = database;
    this.visible = visible;
    this.client = client;
    this.workers = workers;
  }

  /** Requests the page after a position, at most up to {@code end}. Fails like a call. */
  CompletionStage<SentPage> between(PeerId peer, Bytes position, Bytes end) {
    return call(peer, new CborWriter(48).arrayHeader(2).bytes(position).bytes(end));
  }

  /** Requests the position of the end of the peer's log. Fails with the errors of a call. */
  CompletionStage<Bytes> end(PeerId peer) {
    return call(peer, new CborWriter(1).arrayHeader(0)).thenApply(SentPage::position);
  }

  private CompletionStage<SentPage> call(PeerId peer, CborWriter request) {
    return client
        .call(peer, METHOD, Bytes.wrap(request.toBytes()), LIMIT)
        .thenApply(SentPage::decode);
  }

  /** Responds to a peer's request. */
  public CompletionStage<Bytes> respond(PeerId caller, Bytes request) {
    return CompletableFuture.supplyAsync(() -> read(caller, request), workers)
        .thenCompose(page -> visibleTo(caller, page))
        .thenApply(SentPage::encode);
  }

  private CompletionStage<SentPage> visibleTo(PeerId caller, SentPage page) {
    List<DocId> docIds =
        page.commits().stream().map(SentCommit::docId).filter(Objects::nonNull).toList();
    return visible
        .read(caller, docIds)
        .thenApply(
            found ->
                new SentPage(
                    page.position(),
                    page.isMore(),
                    page.commits().stream()
                        .filter(
                            commit -> commit.docId() == null || found.containsKey(commit.docId()))
                        .toList()));
  }

  private SentPage read(PeerId caller, Bytes request) {
    var in = new CborReader(request.unsafeArray(), 0, request.length());
    try (Transaction transaction = database.begin(true)) {
      LogReader log = transaction.log();
      int arguments = in.arrayHeader();
      long last = arguments == 0 ? log.newestSeq() : LogPosition.seq(in.bytes(), log);
      long limit = arguments < 2 ? 0 : LogPosition.seq(in.bytes(), log);
      long newest = limit == 0 ? log.newestSeq() : limit;
      long end = Math.min(newest, last + ENTRIES_MAX);
      var origin = new Origin.Remote(caller.toString());
      Map<Cid, LogEntry> sent = new LinkedHashMap<>();
      try (LogReader.Entries entries = log.after(last)) {
        for (LogEntry entry = entries.next();
            entry != null && last < end && sent.size() < COMMITS_MAX;
            entry = entries.next()) {
          last = entry.seq();
          if (entry.cid() != null && entry.origin().equals(origin)) {
            entry.heads().forEach(sent::remove);
            sent.put(entry.cid(), entry);
          }
        }
      }
      List<SentCommit> commits = new ArrayList<>();
      sent.forEach(
          (cid, entry) ->
              collection(entry, transaction)
                  .ifPresent(
                      found ->
                          commits.add(
                              new SentCommit(
                                  found.collectionId(), found.name(), entry.docId(), cid))));
      return new SentPage(LogPosition.after(last, log), last < newest, commits);
    }
  }

  /** Returns an entry's collection. The own chain of a protected one names all its documents. */
  private static Optional<CollectionVersion> collection(LogEntry entry, Transaction transaction) {
    Catalog catalog = transaction.catalog();
    DocId docId = entry.docId();
    return docId != null
        ? transaction.commits().collectionOf(docId).flatMap(catalog::activeById)
        : catalog
            .byVersionId(entry.schemaVersionId())
            .flatMap(version -> catalog.activeById(version.collectionId()))
            .filter(active -> active.policy() == null);
  }
}
