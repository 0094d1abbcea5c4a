package io.defradb.replication.protocol.topic;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.topic.RequestReplyTopics.RequestHandler;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Names, joins and publishes to the pub/sub topics on which nodes announce commits: one for each
 * collection, and one for each individually subscribed document. Nodes in a subnet use separate
 * topics. They announce commits on the common ones, too, but only to peers that do not know
 * subnets: Go nodes. Thread-safe and non-blocking.
 */
public final class CommitTopics {
  private final RequestReplyTopics topics;
  private final String subnet;
  private final Predicate<PeerId> knowsSubnets;

  /**
   * Creates the topics of a node.
   *
   * @param subnet name of the node's subnet; empty = none
   * @param knowsSubnets returns whether a connected peer supports subnets
   */
  public CommitTopics(RequestReplyTopics topics, String subnet, Predicate<PeerId> knowsSubnets) {
    this.topics = topics;
    this.subnet = subnet;
    this.knowsSubnets = knowsSubnets;
  }

  /** Returns the topic of a collection or document in this node's subnet. */
  public String topic(String id) {
    return subnet.isEmpty() ? id : subnet + "/" + id;
  }

  /** Subscribes to the commits of a collection or document. Idempotent. */
  public void join(String id, RequestHandler receiver) {
    topics.subscribe(topic(id), receiver);
  }

  /** Unsubscribes from a collection or document. Idempotent. */
  void leave(String id) {
    topics.leave(topic(id));
  }

  /** Announces a commit of a collection or document to the selected subscribers. */
  public CompletionStage<Integer> publish(String id, Bytes message, Predicate<PeerId> isRecipient) {
    CompletionStage<Integer> published = topics.publish(topic(id), message, isRecipient);
    return subnet.isEmpty()
        ? published
        : topics
            .publish(id, message, isRecipient.and(knowsSubnets.negate()))
            .thenCombine(published, Integer::sum);
  }

  /** Returns a snapshot of the connected peers that subscribe to the document or its collection. */
  public CompletionStage<Set<PeerId>> subscribersOf(PushLog log) {
    return subscribers(List.of(log.chain(), log.collectionId()))
        .thenApply(found -> union(found.apply(log.chain()), found.apply(log.collectionId())));
  }

  /** Returns a snapshot of the subscribers of some collections and documents, by their ID. */
  public CompletionStage<Function<String, Set<PeerId>>> subscribers(Collection<String> ids) {
    Set<String> names = new HashSet<>(ids);
    ids.forEach(id -> names.add(topic(id)));
    return topics
        .subscribers(names)
        .thenApply(found ->
            id -> {
              Set<PeerId> own = found.getOrDefault(topic(id), Set.of());
              if (subnet.isEmpty()) {
                return own;
              }
              Set<PeerId> others = new HashSet<>(found.getOrDefault(id, Set.of()));
              others.removeIf(knowsSubnets);
              return union(own, others);
            });
  }

  /** Returns to which of the given collections and documents a connected peer subscribes. */
  public CompletionStage<Set<String>> subscriptions(PeerId peer, Collection<String> ids) {
    return subscribers(ids)
        .thenApply(found ->
            ids.stream().filter(id -> found.apply(id).contains(peer)).collect(Collectors.toSet()));
  }

  private static Set<PeerId> union(Set<PeerId> some, Set<PeerId> others) {
    Set<PeerId> all = new HashSet<>(some);
    all.addAll(others);
    return all;
  }

  /**
   * Returns whether a peer that subscribes to the given topics is to be informed of a commit of the
   * collection or document.
   */
  public boolean isInformed(PeerId peer, Set<String> subscribed, String id) {
    return subscribed.contains(topic(id))
        || !subnet.isEmpty() && subscribed.contains(id) && !knowsSubnets.test(peer);
  }
}
