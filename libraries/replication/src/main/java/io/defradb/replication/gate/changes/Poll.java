package io.defradb.replication.gate.changes;

import io.defradb.acp.Principal;
import io.defradb.db.Slice;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the page for one request for changes, again after each wait. For one thread at a time. */
final class Poll {
  final Connection connection;
  private final PageReader reader;
  private final Principal principal;
  private final PullRequest.Changes request;
  private final Origin client;
  private Bytes position;

  /** Whether each collection accepted pushes at the first read; {@code null} before it. */
  private @Nullable List<Boolean> accepted;

  /**
   * The result of a read.
   *
   * @param interest {@code null} if the page has news for the client
   * @param pause time for which only rate limits keep the page empty; otherwise zero
   */
  record Result(PullPage page, @Nullable Interest interest, Duration pause) {}

  /**
   * Describes the log entries that could give an idle client a page with news.
   *
   * @param seq the last entry that was examined
   * @param generation the catalog generation for which this holds
   * @param omitted the commits that are not listed
   */
  record Interest(long seq, long generation, List<Followed> followed, OwnCommits omitted) {}

  /** A listed collection, with the filters that a document must all match. */
  record Followed(CollectionVersion collection, List<Slice> slices, List<String> filters) {}

  Poll(PageReader reader, Connection connection, Principal principal, PullRequest.Changes request) {
    this.reader = reader;
    this.connection = connection;
    this.principal = principal;
    this.request = request;
    this.client = new Origin.Remote(connection.remotePeer().toString());
    this.position = request.position();
  }

  /**
   * Reads a page.
   *
   * @param skippedSeq the entries up to this one do not match the last interest; 0 = none
   */
  Result read(long skippedSeq) {
    if (!connection.isOpen()) {
      throw new DefraException(ErrorCode.PEER_CLOSED, "the peer has disconnected");
    }
    long generation;
    try (Transaction transaction = reader.database().begin(true)) {
      generation = transaction.catalog().generation();
      if (skippedSeq > 0) {
        PullPosition last = decoded();
        Bytes log = LogPosition.after(skippedSeq, transaction.log());
        position = new PullPosition(last.selection(), log, last.collection(), last.next()).encode();
      }
    }
    var omitted = request.omitsOwn() ? new OwnCommits(client) : OwnCommits.NONE;
    PageReader.Paced paced = reader.changes(peer(), principal, request, position, omitted);
    PullPage page = paced.page();
    position = page.position();
    List<Boolean> acceptedNow = page.parts().stream().map(PullPage.Part::isAccepted).toList();
    accepted = accepted == null ? acceptedNow : accepted;
    try (Transaction transaction = reader.database().begin(true)) {
      if (request.omitsOwn() && page.start() == PullPage.Start.RESUMED) {
        page = withoutOwn(page, transaction);
      }
      if (!page.isIdle() || !acceptedNow.equals(accepted)) {
        return new Result(page, null, paced.pause());
      }
      long seq = LogPosition.seq(decoded().log(), transaction.log());

      return new Result(
          page, new Interest(seq, generation, paced.followed(), omitted), Duration.ZERO);
    }
  }

  /**
   * Returns whether the next page begins with existing documents, or far back in the log. For
   * {@code skippedSeq} see {@link #read}.
   */
  boolean isCatchingUp(long skippedSeq) {
    PullPosition last = PullPosition.decode(position);
    return last == null
        || last.collection() < request.selections().size()
        || reader.database().syncedSeq()
                - Math.max(skippedSeq, last.reached(LogPosition.claimedSeq(last.log())))
            > PageBudget.EXAMINATIONS_MAX;
  }

  private PeerId peer() {
    return connection.remotePeer();
  }

  private PullPosition decoded() {
    return Objects.requireNonNull(PullPosition.decode(position));
  }

  private PullPage withoutOwn(PullPage page, Transaction transaction) {
    List<PullPage.Part> parts =
        page.parts().stream()
            .map(part ->
                part.isAccepted()
                    ? new PullPage.Part(
                        true,
                        part.isListed(),
                        part.error(),
                        withoutOwn(part.matching(), transaction),
                        withoutOwn(part.others(), transaction))
                    : part)
            .toList();
    return new PullPage(page.start(), page.position(), page.isMore(), parts);
  }

  private List<ChainHeads> withoutOwn(List<ChainHeads> chains, Transaction transaction) {
    return chains.stream()
        .filter(chain ->
            !chain.heads().stream()
                .map(transaction.commits()::entry)
                .allMatch(entry -> entry.isPresent() && entry.get().origin().equals(client)))
        .toList();
  }
}
