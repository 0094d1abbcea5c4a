package io.defradb.replication.job.provider;

import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Records announced blocks, and returns given providers. */
final class RecordedProviders implements BlockProviders {
  private final List<Cid> announced = new ArrayList<>();
  private final Map<Cid, PeerAddresses> providers = new HashMap<>();
  private int peers = 1;

  /** Sets the number of peers that store announcements. */
  void setPeers(int count) {
    peers = count;
  }

  void put(Cid cid, PeerAddresses provider) {
    providers.put(cid, provider);
  }

  /** Removes and returns the blocks announced so far. */
  List<Cid> take() {
    List<Cid> taken = List.copyOf(announced);
    announced.clear();
    return taken;
  }

  @Override
  public CompletionStage<Integer> provide(Cid cid) {
    announced.add(cid);
    return CompletableFuture.completedFuture(peers);
  }

  @Override
  public CompletionStage<List<PeerAddresses>> providers(Cid cid, int max) {
    PeerAddresses provider = providers.get(cid);
    return CompletableFuture.completedFuture(provider == null ? List.of() : List.of(provider));
  }
}
