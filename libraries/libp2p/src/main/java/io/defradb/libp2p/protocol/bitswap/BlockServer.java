package io.defradb.libp2p.protocol.bitswap;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The server side of bitswap: responds to peers' block requests (wants) with blocks from the local
 * store. Requests for missing blocks are stored and served when the block arrives. Used on the
 * host's event loop only. Each peer has at most one read or response in progress, so a peer that
 * does not read costs at most {@link BitswapSettings#readBytes}.
 */
final class BlockServer {
  private static final int CIDS_PER_READ = 128;

  /** Size in bytes at which a message is full. */
  private static final int MESSAGE_BYTES = 64 << 10;

  /** Delay before a failed read is repeated. */
  private static final Duration RETRY_DELAY = Duration.ofMillis(250);

  private final BlockSource source;
  private final BitswapSettings settings;
  private final EventLoop loop;
  private final ResponseSender responseSender;
  private final BitswapStats stats;
  private final Map<PeerId, PeerLedger> ledgers = new HashMap<>();
  private final Map<Cid, Set<PeerLedger>> waitingLedgers = new HashMap<>();
  private final Deque<PeerLedger> waitingForRead = new ArrayDeque<>();
  private int runningReads;

  /** True if any peer waits for a block. Read by all threads. */
  private volatile boolean hasWaitingPeers;

  /** Sends responses. The stage completes when the next ones can be sent. */
  interface ResponseSender {
    CompletionStage<Void> send(PeerId peer, List<BitswapMessage> messages);
  }

  BlockServer(
      BlockSource source,
      BitswapSettings settings,
      EventLoop loop,
      ResponseSender responseSender,
      BitswapStats stats) {
    this.stats = stats;
    this.source = source;
    this.settings = settings;
    this.loop = loop;
    this.responseSender = responseSender;
  }

  /** Handles the wants of a peer; a full list replaces the earlier ones. */
  void received(PeerId peer, List<Want> wants, boolean isFull) {
    if (wants.isEmpty() && !isFull) {
      return;
    }
    PeerLedger ledger =
        ledgers.computeIfAbsent(peer, id -> new PeerLedger(id, settings.wantsPerPeerMax()));
    if (isFull) {
      List.copyOf(ledger.wanted()).forEach(cid -> removeWant(ledger, cid));
    }
    for (Want want : wants) {
      if (want.kind() == Want.Kind.CANCEL) {
        removeWant(ledger, want.cid());
      } else if (ledger.add(want)) {
        waitingLedgers.computeIfAbsent(want.cid(), cid -> new LinkedHashSet<>()).add(ledger);
      } else {
        stats.ignored.increment();
      }
    }
    hasWaitingPeers = !waitingLedgers.isEmpty();
    serve(ledger);
  }

  void peerRemoved(PeerId peer) {
    PeerLedger ledger = ledgers.remove(peer);
    if (ledger != null) {
      List.copyOf(ledger.wanted()).forEach(cid -> removeWant(ledger, cid));
      waitingForRead.remove(ledger);
      hasWaitingPeers = !waitingLedgers.isEmpty();
    }
  }

  /** Serves new blocks to the peers that wait for them. Thread-safe. */
  void stored(Collection<Cid> cids) {
    if (hasWaitingPeers) {
      loop.execute(() -> cids.forEach(this::stored));
    }
  }

  private void stored(Cid cid) {
    // Copied, because a read that completes at once removes the ledger.
    for (PeerLedger ledger : List.copyOf(waitingLedgers.getOrDefault(cid, Set.of()))) {
      ledger.setDue(cid);
      serve(ledger);
    }
  }

  private void removeWant(PeerLedger ledger, Cid cid) {
    ledger.remove(cid);
    Set<PeerLedger> waiting = waitingLedgers.get(cid);
    if (waiting != null && waiting.remove(ledger) && waiting.isEmpty()) {
      waitingLedgers.remove(cid);
    }
  }

  private void serve(PeerLedger ledger) {
    if (ledger.isReading() || !ledger.hasDue() || ledgers.get(ledger.peer()) != ledger) {
      return;
    }
    if (runningReads >= settings.readsMax()) {
      if (!waitingForRead.contains(ledger)) {
        waitingForRead.add(ledger);
      }
      return;
    }
    runningReads++;
    ledger.setReading(true);
    List<Cid> cids = ledger.takeDue(CIDS_PER_READ);
    read(ledger.peer(), cids)
        .whenComplete((blocks, failure) -> loop.run(() -> blocksRead(ledger, cids, blocks)));
  }

  private CompletionStage<List<Optional<Bytes>>> read(PeerId peer, List<Cid> cids) {
    try {
      return source.read(peer, cids, settings.readBytes());
    } catch (RuntimeException unavailable) { // thrown by a full worker queue
      return CompletableFuture.failedFuture(unavailable);
    }
  }

  /**
   * Handles the blocks that were read; {@code null} means that the read failed and must be
   * repeated.
   */
  private void blocksRead(
      PeerLedger ledger, List<Cid> cids, @Nullable List<Optional<Bytes>> blocks) {
    runningReads--;
    if (blocks == null) {
      stats.unread.add(cids.size());
      cids.forEach(ledger::setDue);
      loop.schedule(RETRY_DELAY, () -> continueServing(ledger));
    } else {
      int count = Math.min(blocks.size(), cids.size());
      cids.subList(count, cids.size()).forEach(ledger::setDue);
      respond(ledger, cids.subList(0, count), blocks);
    }
    PeerLedger next = waitingForRead.poll();
    if (next != null) {
      serve(next);
    }
  }

  private void respond(PeerLedger ledger, List<Cid> cids, List<Optional<Bytes>> blocks) {
    var packer = new Packer();
    for (int i = 0; i < cids.size(); i++) {
      Cid cid = cids.get(i);
      Want want = ledger.want(cid);
      if (want != null) { // otherwise cancelled during the read
        respond(ledger, want, blocks.get(i).orElse(null), packer);
      }
    }
    hasWaitingPeers = !waitingLedgers.isEmpty();
    List<BitswapMessage> messages = packer.messages();
    if (messages.isEmpty()) {
      continueServing(ledger);
    } else {
      responseSender
          .send(ledger.peer(), messages)
          .whenComplete((done, failure) -> loop.run(() -> continueServing(ledger)));
    }
  }

  private void continueServing(PeerLedger ledger) {
    ledger.setReading(false);
    serve(ledger);
  }

  private void respond(PeerLedger ledger, Want want, @Nullable Bytes block, Packer packer) {
    Cid cid = want.cid();
    boolean hasBlock = block != null && block.length() <= BitswapMessage.BLOCK_BYTES_MAX;
    if (block == null || !hasBlock) {
      if (want.sendsDontHave()) {
        packer.add(new Presence(cid, false));
      }
      return;
    }
    removeWant(ledger, cid);
    if (want.kind() == Want.Kind.BLOCK || block.length() <= settings.inlineBytesMax()) {
      packer.add(new Block(cid, block));
      stats.sent.increment();
    } else {
      packer.add(new Presence(cid, true));
    }
  }

  /** Distributes responses over messages of bounded size. */
  private static final class Packer {
    private static final int PRESENCE_BYTES = 48;

    private final List<BitswapMessage> messages = new ArrayList<>();
    private final List<Block> blocks = new ArrayList<>();
    private final List<Presence> presences = new ArrayList<>();
    private int bytes;

    void add(Block block) {
      reserve(block.data().length());
      blocks.add(block);
    }

    void add(Presence presence) {
      reserve(PRESENCE_BYTES);
      presences.add(presence);
    }

    private void reserve(int more) {
      if (bytes > 0 && bytes + more > MESSAGE_BYTES) {
        flush();
      }
      bytes += more;
    }

    private void flush() {
      messages.add(BitswapMessage.ofResponses(blocks, presences));
      blocks.clear();
      presences.clear();
      bytes = 0;
    }

    List<BitswapMessage> messages() {
      if (bytes > 0 || !blocks.isEmpty()) {
        flush();
      }
      return messages;
    }
  }
}
