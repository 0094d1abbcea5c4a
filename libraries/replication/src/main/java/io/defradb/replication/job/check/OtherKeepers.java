package io.defradb.replication.job.check;

import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.CheckReport.Side;
import io.defradb.replication.gate.check.Copy;
import io.defradb.replication.gate.check.Inquiry;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Asks the other keepers about the documents that this node has evicted, or may have evicted. For
 * one check, and one thread at a time.
 */
final class OtherKeepers {
  private final CheckContext context;
  private final CollectionVersion collection;
  private final List<PeerAddresses> others;
  private final Set<PeerId> unavailable = new HashSet<>();

  /** Corrects a verdict by a keeper's state of the document. */
  private interface Revision {
    Verdict apply(PeerId keeper, Verdict verdict, Inquiry.State kept);
  }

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
    return revise(verdicts, Verdict::isLostThere, this::unlessKept)
        .thenApply(all -> {
          String doubt =
              withNames(
                  "the document was evicted, and the keepers "
                      + unavailable
                      + " could not be asked");
          return unavailable.isEmpty()
              ? all
              : all.stream().map(it -> it.notLost(Side.THERE, doubt)).toList();
        });
  }

  /**
   * Returns the verdicts, in which a document is not missing here if a keeper has had it for so
   * long that its marker may have expired. The whole history of a peer that has replaced a hub, or
   * has caught up after an outage, looks new.
   *
   * @param unmarkedSeconds how long ago this node has last removed documents without a marker
   */
  CompletionStage<List<Verdict>> checkAges(List<Verdict> verdicts, long unmarkedSeconds) {
    return unmarkedSeconds == 0
        ? CompletableFuture.completedFuture(verdicts)
        : revise(
            verdicts,
            Verdict::isAbsentHere,
            (keeper, verdict, kept) -> verdict.withAgeOf(kept, unmarkedSeconds));
  }

  private Verdict unlessKept(PeerId keeper, Verdict lost, Inquiry.State kept) {
    return kept.holding() == Copy.Holding.NOT_ALL
        ? lost
        : lost.notLost(
            Side.THERE,
            withNames("the document was evicted, and the keeper " + keeper + " has it"));
  }

  private String withNames(String message) {
    return context.rules().members().withHubNames(message);
  }

  /** Asks one keeper after the other about the verdicts that are still open. */
  private CompletionStage<List<Verdict>> revise(
      List<Verdict> verdicts, Predicate<Verdict> isOpen, Revision revision) {
    CompletionStage<List<Verdict>> last = CompletableFuture.completedFuture(verdicts);
    for (PeerAddresses keeper : others) {
      last = last.thenCompose(all -> ask(keeper, all, isOpen, revision));
    }
    return last;
  }

  private CompletionStage<List<Verdict>> ask(
      PeerAddresses keeper, List<Verdict> verdicts, Predicate<Verdict> isOpen, Revision revision) {
    List<ChainHeads> open = verdicts.stream().filter(isOpen).map(it -> it.own().named()).toList();
    if (open.isEmpty() || unavailable.contains(keeper.id())) {
      return CompletableFuture.completedFuture(verdicts);
    }
    var inquiry = new Inquiry("", null, open);
    return context
        .host()
        .connect(keeper)
        .thenCompose(_ -> context.client().inquire(keeper.id(), collection.collectionId(), inquiry))
        .thenApply(response -> {
          Iterator<Inquiry.State> states = response.states().iterator();
          List<Verdict> revised = new ArrayList<>(verdicts);
          revised.replaceAll(
              it -> isOpen.test(it) ? revision.apply(keeper.id(), it, states.next()) : it);
          return List.copyOf(revised);
        })
        .exceptionally(failure -> {
          unavailable.add(keeper.id());
          return verdicts;
        });
  }
}
