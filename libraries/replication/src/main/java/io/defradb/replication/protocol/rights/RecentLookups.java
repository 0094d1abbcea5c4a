package io.defradb.replication.protocol.rights;

import io.defradb.cache.LruMap;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the documents whose rights a peer has stated since it has last connected. A peer sends
 * the changes of rights only for the copies that it knows of, and it learns of a copy by a lookup.
 * It may have been restored since an older lookup. Thread-safe.
 */
final class RecentLookups {
  private static final int REMEMBERED_MAX = 50_000;

  /** A number for each connected peer, which changes with each of its new connections. */
  private final Map<PeerId, Long> sessions = new HashMap<>();

  private final Map<Lookup, Boolean> completed = new LruMap<>(REMEMBERED_MAX);
  private long lastSession;

  private record Lookup(long session, DocId docId) {}

  synchronized void connected(PeerId peer) {
    sessions.put(peer, ++lastSession);
  }

  synchronized void disconnected(PeerId peer) {
    sessions.remove(peer);
  }

  /** Returns whether a peer is connected, and has not stated the rights of a document since. */
  synchronized boolean isDue(PeerId peer, DocId docId) {
    Long session = sessions.get(peer);
    return session != null && completed.get(new Lookup(session, docId)) == null;
  }

  /** Returns the action that records the success of a lookup that begins now. */
  synchronized Runnable begin(PeerId peer, DocId docId) {
    var lookup = new Lookup(sessions.getOrDefault(peer, 0L), docId);
    return () -> {
      synchronized (this) {
        completed.put(lookup, true);
      }
    };
  }
}
