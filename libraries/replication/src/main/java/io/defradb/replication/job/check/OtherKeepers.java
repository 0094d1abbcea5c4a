package io.defradb.replication.job.check;

import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.CheckReport.Side;
import io.defradb.replication.gate.check.Copy;
import io.defradb.replication.gate.check.Inquiry;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.schema.CollectionVersion;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Asks the other keepers about the evicted documents that a peer lacks. For one check, and one
 * thread at a time.
 */
final class OtherKeepers {
  private final CheckContext context;
  private final CollectionVersion collection;
  private final List<PeerAddresses> others;
  private final Set<PeerId> unavailable = new HashSet<>();

  OtherKeepers(
      CheckContext context,
      CollectionVersion collection,
      PeerId peer,
      List<PeerAddresses> keepers) {
    this.context = context;
    this.collection = collection;
    this.others = keepers.stream().filter(keeper -> !keeper.id().equals(peer)).toList();
  }

  /** Returns the verdicts, in which only the documents that all keepers lack are still lost. */
  CompletionStage<List<Verdict>> confirm(List<Verdict> verdicts) {
    CompletionStage<List<Verdict>> last = CompletableFuture.completedFuture(verdicts);
    for (PeerAddresses keeper : others) {
      last = last.thenCompose(open -> ask(keeper, open));
    }
    return last.thenApply(
        all -> {
          String doubt =
              "the document was evicted, and the keepers " + unavailable + " could not be asked";
          return unavailable.isEmpty()
              ? all
              : all.stream().map(it -> it.notLost(Side.THERE, doubt)).toList();
        });
  }

  private CompletionStage<List<Verdict>> ask(PeerAddresses keeper, List<Verdict> verdicts) {
    List<ChainHeads> lost =
        verdicts.stream().filter(Verdict::isLostThere).map(it -> it.own().named()).toList();
    if (lost.isEmpty() || unavailable.contains(keeper.id())) {
      return CompletableFuture.completedFuture(verdicts);
    }
    var inquiry = new Inquiry("", null, lost);
    return context
        .host()
        .connect(keeper)
        .thenCompose(
            any -> context.client().inquire(keeper.id(), collection.collectionId(), inquiry))
        .thenApply(
            response -> {
              Set<DocId> kept =
                  IntStream.range(0, lost.size())
                      .filter(i -> response.states().get(i).holding() != Copy.Holding.NOT_ALL)
                      .mapToObj(i -> lost.get(i).docId())
                      .collect(Collectors.toSet());
              String detail = "the document was evicted, and the keeper " + keeper.id() + " has it";
              return verdicts.stream()
                  .map(it -> kept.contains(it.docId()) ? it.notLost(Side.THERE, detail) : it)
                  .toList();
            })
        .exceptionally(
            failure -> {
              unavailable.add(keeper.id());
              return verdicts;
            });
  }
}
