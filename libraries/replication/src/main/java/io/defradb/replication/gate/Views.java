package io.defradb.replication.gate;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.scope.Scopes;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the views of peers on the transactions of one database. Thread-safe. */
public final class Views {
  final String self;
  final BiFunction<Transaction, PeerId, PushedDocuments> replicators;
  private final Supplier<PeerRules> rules;
  private final Scopes scopes;
  private volatile Policies policies = new Policies(-1, false);

  /** Records whether any collection has a policy, in the catalog of the given generation. */
  private record Policies(long generation, boolean exist) {}

  /** Creates the factory. {@code self} is the peer ID of this node. */
  public Views(
      String self,
      Supplier<PeerRules> rules,
      Scopes scopes,
      BiFunction<Transaction, PeerId, PushedDocuments> replicators) {
    this.self = self;
    this.rules = rules;
    this.scopes = scopes;
    this.replicators = replicators;
  }

  /** Returns the rules that apply now. Do not store them. */
  public PeerRules rules() {
    return rules.get();
  }

  public Scopes scopes() {
    return scopes;
  }

  /** Returns the view of a peer whose identity is not known. */
  public PeerView of(Transaction transaction, PeerId peer) {
    return of(transaction, peer, null);
  }

  /**
   * Returns the view of a peer. {@code identity} is the one it has proven, {@code null} = unknown.
   */
  public PeerView of(Transaction transaction, PeerId peer, @Nullable Principal identity) {
    return rules().view(new PeerView.Subject(this, transaction, peer, identity));
  }

  /** Returns whether any version of any collection has a policy. */
  public boolean hasPolicies(Transaction transaction) {
    Catalog catalog = transaction.catalog();
    Policies last = policies;
    if (last.generation != catalog.generation()) {
      last =
          new Policies(
              catalog.generation(), catalog.all().stream().anyMatch(it -> it.policy() != null));
      policies = last;
    }
    return last.exist;
  }
}
