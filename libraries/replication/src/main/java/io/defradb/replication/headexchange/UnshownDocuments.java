package io.defradb.replication.headexchange;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.MergeQueue;
import io.defradb.db.merge.PendingCommit;
import io.defradb.document.DocId;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Problem;
import io.defradb.replication.Problem.Cause;
import io.defradb.replication.docsync.HeadSource;
import io.defradb.replication.problem.CommitProblems;
import io.defradb.replication.problem.ProblemCodec;
import io.defradb.replication.rpc.RpcClient;
import io.defradb.replication.rpc.RpcException;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lists the documents of a collection that a node has stored and does not show, and requests that
 * list from peers with the gRPC method {@value #METHOD}. Thread-safe and non-blocking.
 *
 * <p>A request is a CBOR array of the collection ID and a boolean that limits the list to commits
 * received from the caller. The response is described in {@link ProblemCodec}.
 */
public final class UnshownDocuments {
  public static final String METHOD = "GetUnshown";

  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int LISTED_MAX = 1_000;
  private static final int EXAMINED_MAX = 10_000;

  private final Database database;
  private final MergeQueue merges;
  private final HeadSource visible;
  private final RpcClient client;
  private final Executor workers;

  /** Creates the service. {@code visible} omits the documents that a peer may not read. */
  public UnshownDocuments(
      Database database,
      MergeQueue merges,
      HeadSource visible,
      RpcClient client,
      Executor workers) {
    this.database = database;
    this.merges = merges;
    this.visible = visible;
    this.client = client;
    this.workers = workers;
  }

  /**
   * Returns the first problems of a collection on a peer; none if the peer cannot report them.
   * Fails with the errors of a call.
   *
   * @param isOwnOnly whether only commits count that the peer has received from this node
   */
  public CompletionStage<List<Problem>> request(
      PeerId peer, String collectionId, boolean isOwnOnly) {
    var request = new CborWriter(128).arrayHeader(2).text(collectionId).bool(isOwnOnly);
    return client
        .call(peer, METHOD, Bytes.wrap(request.toBytes()), LIMIT)
        .thenApply(ProblemCodec::decode)
        .exceptionallyCompose(
            failure ->
                RpcException.isUnknownMethod(failure)
                    ? CompletableFuture.completedFuture(List.of())
                    : CompletableFuture.failedFuture(failure));
  }

  /** Responds to a peer's request. */
  public CompletionStage<Bytes> respond(PeerId caller, Bytes request) {
    return CompletableFuture.supplyAsync(() -> list(caller, request), workers)
        .thenCompose(problems -> visibleTo(caller, problems))
        .thenApply(ProblemCodec::encode);
  }

  /** Omits protected documents, unless the caller has sent a commit that waits for a key. */
  private CompletionStage<List<Problem>> visibleTo(PeerId caller, List<Problem> problems) {
    return visible
        .read(caller, problems.stream().map(problem -> new DocId(problem.docId())).toList())
        .thenApply(
            found ->
                problems.stream()
                    .filter(
                        problem ->
                            problem.cause() == Cause.MISSING_KEY
                                || found.containsKey(new DocId(problem.docId())))
                    .toList());
  }

  private List<Problem> list(PeerId caller, Bytes request) {
    var in = new CborReader(request.unsafeArray(), 0, request.length());
    in.arrayHeader();
    String collectionId = in.text();
    boolean isOwnOnly = in.bool();
    List<Problem> listed = new ArrayList<>();
    try (Transaction transaction = database.begin(true)) {
      CollectionVersion collection = transaction.catalog().activeById(collectionId).orElse(null);
      if (collection == null) {
        return listed;
      }
      var problems = new CommitProblems(transaction, collection);
      merges.pending().list(PendingCommit.Reason.KEYS, null, EXAMINED_MAX).stream()
          .filter(pending -> pending.collectionId().equals(collectionId) && pending.docId() != null)
          .filter(pending -> pending.peerId().equals(caller.toString()))
          .limit(LISTED_MAX)
          .forEach(pending -> listed.add(problems.missingKey(pending.docId(), pending.cid())));
      var origin = new Origin.Remote(caller.toString());
      var examined = new AtomicInteger();
      transaction
          .merger()
          .scanUnshownFields(
              collection,
              field -> {
                if (!problems.isProblem(field)) {
                  return examined.incrementAndGet() < EXAMINED_MAX;
                }
                if (!isOwnOnly
                    || transaction
                        .commits()
                        .entry(field.block())
                        .filter(entry -> entry.origin().equals(origin))
                        .isPresent()) {
                  listed.add(problems.of(field));
                }
                return listed.size() < LISTED_MAX && examined.incrementAndGet() < EXAMINED_MAX;
              });
    }
    return listed;
  }
}
