package io.defradb.replication;

import io.defradb.acp.Principal;
import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.ddl.SchemaImport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The API for managing a node's peer-to-peer replication: replicators that push commits,
 * subscriptions, document sync and network status. Thread-safe. Calls may block on storage, but
 * never on a peer. The messages of thrown {@code DefraException}s are shown to users.
 */
public interface Replication {
  /**
   * Returns this node's peer ID and listen addresses, with wildcards replaced by actual addresses.
   */
  PeerInfo info();

  /** Returns how peers can reach this node, and how the connected ones are connected. */
  NetworkReach reach();

  /** Returns the subscribed collections, by name. */
  Subscriptions collections();

  /** Returns the subscribed documents, by docID. */
  Subscriptions documents();

  /**
   * Completes when the connected peers know this node's subscriptions and so announce their new
   * commits to it, but after one second at the latest.
   */
  CompletionStage<Void> subscriptionsAnnounced();

  /**
   * Requests documents from all connected peers and fetches them. Completes when all requested
   * documents were found and fetched, or at the timeout if at least one was. Fails with {@code
   * timeout while syncing doc} if no peer had any.
   *
   * @param timeout {@code null} = the node's default
   */
  CompletionStage<Void> sync(String collection, List<String> docIds, @Nullable Duration timeout);

  /**
   * Fetches the documents that match a filter from a keeper of the collection, or else from a
   * connected peer, and returns their number. Cancelling the result ends it.
   *
   * @param filter JSON conditions as in GraphQL
   */
  CompletableFuture<Long> syncMatching(String collection, String filter);

  /**
   * Fetches documents with their whole history from one peer. Commits already stored are kept, so
   * the call can be repeated. Fails with PEER_UNREACHABLE.
   *
   * @param collection its name
   * @param documents documents of that collection, with their heads on the peer
   * @param owner becomes the owner of protected documents that are new on this node, as if it had
   *     created them; if anonymous, these documents are accessible to everyone
   * @return the result for each document, in the order given
   */
  CompletionStage<List<FetchedDocument>> fetch(
      PeerInfo peer, String collection, List<DocumentHeads> documents, Principal owner);

  List<Replicator> replicators();

  /**
   * Starts replicating to a peer, including existing documents. A further call for the same peer
   * adds to its replicator. Completes when the replicator is stored. The peer need not be
   * reachable, unless an address without a peer ID is given.
   */
  CompletionStage<Void> setReplicator(ReplicatorTarget target);

  /**
   * Removes collections or documents from a replicator, and the replicator itself once it has none
   * left.
   */
  CompletionStage<Void> deleteReplicator(ReplicatorTarget target);

  /** Removes deleted collections from all replicators and subscriptions. */
  void forget(Set<String> collectionIds);

  /** Returns the progress of each replicator. */
  List<PeerStatus> status();

  /** Returns the accepted writes of this node that are pending, withheld or lost. */
  Account account();

  /** Returns the part of the account that concerns each replicator, by the ID of its peer. */
  Map<String, PeerAccount> accountsByPeer();

  /**
   * Hides entries of the account until further documents are added to them, and returns them.
   *
   * @param reason a label; {@code null} = all reasons
   * @param collection a name; {@code null} = all collections
   */
  List<AccountEntry> acknowledge(@Nullable String reason, @Nullable String collection);

  /**
   * Hides the entries of the account and the warnings that still have one of some IDs, until
   * further documents are added to them.
   */
  void acknowledge(Set<String> ids);

  /** Returns the warnings about the documents that this node has received. */
  List<Warning> warnings();

  /**
   * Returns digests of collections, sorted by name. They are equal on nodes with the same
   * documents. Fails with COLLECTION_NOT_FOUND.
   *
   * @param collections names, empty = all
   */
  CompletionStage<List<CollectionDigest>> digest(List<String> collections);

  /**
   * Returns the documents that differ from those of a peer, by collection and DocID, without those
   * that the peer may not read. Members of a fleet compare their flows. Changes no document. Fails
   * with COLLECTION_NOT_FOUND if a node lacks a named collection, with PEER_UNREACHABLE, and with
   * PROTOCOL_NOT_SPOKEN if the peer is not a node of this project.
   *
   * @param collections names; empty = all, with an entry for each that the peer lacks
   * @param max maximum number of documents
   */
  CompletionStage<List<DocumentDifference>> compare(
      PeerInfo peer, List<String> collections, int max);

  /**
   * Imports the types of a peer with their version history, see {@link SchemaImport}. Fails with
   * PEER_UNREACHABLE, and with UNSUPPORTED if the peer is a Go node.
   */
  CompletionStage<SchemaImport.Result> pullSchema(PeerInfo peer, SchemaImport.Request request);
}
