package io.defradb.replication.gate.changes;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.LogPosition;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.digest.ChainHeads;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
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
   * @param filters the filters that a document must all match, by the ID of each listed collection
   * @param omitted the commits that are not listed
   */
  record Interest(
      long seq, long generation, Map<String, List<String>> filters, OwnCommits omitted) {}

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
    long generation;
    try (Transaction transaction = reader.database().begin(true)) {
      generation = transaction.catalog().generation();
      if (skippedSeq > 0) {
        PullPosition last = decoded();
        Bytes log = LogPosition.after(skippedSeq, transaction.log());
        position = new PullPosition(last.selection(), log, last.collection(), last.next()).encode();
      }
    }
    var omitted = new OwnCommits(request.omitsOwn() ? client : null);
    PageReader.Paced paced =
        reader.changes(peer(), principal, request.selections(), position, omitted);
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
          page, new Interest(seq, generation, filters(page, transaction), omitted), Duration.ZERO);
    }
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
            .map(
                part ->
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
        .filter(
            chain ->
                !chain.heads().stream()
                    .map(transaction.commits()::entry)
                    .allMatch(entry -> entry.isPresent() && entry.get().origin().equals(client)))
        .toList();
  }

  private Map<String, List<String>> filters(PullPage page, Transaction transaction) {
    Map<String, List<String>> filters = new HashMap<>();
    for (int i = 0; i < page.parts().size(); i++) {
      PullRequest.Selection selection = request.selections().get(i);
      if (page.parts().get(i).isListed()) {
        String own =
            transaction
                .catalog()
                .activeById(selection.collectionId())
                .flatMap(
                    collection -> reader.views().of(transaction, peer()).sentFilter(collection))
                .orElse(Sharing.UNFILTERED);
        filters.put(
            selection.collectionId(),
            Stream.of(own, selection.filter())
                .distinct()
                .filter(filter -> !filter.equals(Sharing.UNFILTERED))
                .toList());
      }
    }
    return filters;
  }
}
