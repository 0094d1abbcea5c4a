package io.defradb.replication.service.sync;

import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The part of a link that differs between a peer that the application has named and a peer that has
 * connected.
 */
interface PeerRole {
  /** Returns the peer's ID; {@code null} if it has never responded. Thread-safe. */
  @Nullable PeerId id();

  /** Returns an open connection, or throws the reason why there is none. */
  Connection connect(LinkState state) throws InterruptedException;

  /** Returns whether the peer must have every synced collection, and receives pushes. */
  boolean isNamed();

  /** Adopts the peer's types if it provides them, and returns the failures by collection name. */
  CompletionStage<Map<String, String>> updateTypes(Executor steps);

  /** Starts to push the collections, unless that is done already. */
  void push(List<CollectionVersion> collections);
}
