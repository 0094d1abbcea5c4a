package io.defradb.libp2p.protocol.bitswap;

import io.defradb.error.DefraException;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Queues and sends the outgoing bitswap traffic for one peer: block requests (wants) on one libp2p
 * stream and responses on another. Used on the host's event loop only.
 */
final class BitswapLink {
  private final PeerId peer;
  private final Owner owner;
  private final BitswapStats stats;
  private final Set<Connection> connections = new LinkedHashSet<>();
  private final Map<Cid, Want> wants = new LinkedHashMap<>();
  private final Deque<BitswapMessage> responses = new ArrayDeque<>();
  private final MessageSender wantSender;
  private final MessageSender responseSender;
  private boolean isFullListDue = true;
  private boolean isInsideMessage;
  private @Nullable CompletableFuture<Void> responsesSent;

  /** Handles the events of a link. */
  interface Owner {
    /** Called when this host has opened a stream, which must be read like any other. */
    void opened(Stream stream);

    /** Called when the peer cannot be reached or may have lost the wants sent to it. */
    void wantsLost(BitswapLink link);

    /** Returns everything that the peer should be asked for. */
    List<Want> wantsOf(PeerId peer);
  }

  BitswapLink(PeerId peer, Host host, Owner owner, BitswapStats stats) {
    this.peer = peer;
    this.owner = owner;
    this.stats = stats;
    this.wantSender =
        new MessageSender(
            host.loop(), () -> host.open(peer, BitswapVersion.ids()), new WantMessages());
    this.responseSender =
        new MessageSender(
            host.loop(), () -> host.open(peer, BitswapVersion.ids()), new ResponseMessages());
  }

  PeerId peer() {
    return peer;
  }

  /** Returns the live set of connections. */
  Set<Connection> connections() {
    return connections;
  }

  void setInsideMessage(boolean isInsideMessage) {
    this.isInsideMessage = isInsideMessage;
  }

  /** Returns whether a message from the peer has arrived in part. */
  boolean isReceiving() {
    return isInsideMessage;
  }

  /** Queues a want, replacing an unsent one for the same block. */
  void add(Want want) {
    wants.put(want.cid(), want);
  }

  void flushWants() {
    if (!wants.isEmpty()) {
      wantSender.flush();
    }
  }

  /**
   * Sends responses. The stage completes when all were sent within the peer's receive window, or
   * are lost.
   */
  CompletionStage<Void> send(List<BitswapMessage> messages) {
    var done = new CompletableFuture<Void>();
    responsesSent = done;
    responses.addAll(messages);
    responseSender.flush();
    return done;
  }

  void lost(Stream stream, DefraException reason) {
    wantSender.lost(stream, reason);
    responseSender.lost(stream, reason);
  }

  void close() {
    wants.clear();
    wantSender.close();
    responseSender.close();
    finishResponses();
  }

  private void finishResponses() {
    stats.unsent.add(responses.size());
    responses.clear();
    CompletableFuture<Void> done = responsesSent;
    responsesSent = null;
    if (done != null) {
      done.complete(null);
    }
  }

  private final class WantMessages implements MessageSender.MessageSource {
    @Override
    public @Nullable BitswapMessage next() {
      if (wants.isEmpty() && !isFullListDue) {
        return null;
      }
      List<Want> sent = isFullListDue ? owner.wantsOf(peer) : new ArrayList<>(wants.values());
      var message = BitswapMessage.ofWants(sent, isFullListDue);
      isFullListDue = false;
      wants.clear();
      return message;
    }

    @Override
    public void opened(Stream stream) {
      owner.opened(stream);
    }

    @Override
    public void lost(DefraException failure) {
      isFullListDue = true;
      wants.clear();
      owner.wantsLost(BitswapLink.this);
    }
  }

  private final class ResponseMessages implements MessageSender.MessageSource {
    @Override
    public @Nullable BitswapMessage next() {
      BitswapMessage message = responses.poll();
      if (message == null) {
        finishResponses();
      }
      return message;
    }

    @Override
    public void opened(Stream stream) {
      owner.opened(stream);
    }

    @Override
    public void lost(DefraException failure) {
      finishResponses(); // the peer requests missing blocks again
    }
  }
}
