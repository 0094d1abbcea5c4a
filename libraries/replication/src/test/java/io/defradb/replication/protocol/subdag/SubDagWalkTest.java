package io.defradb.replication.protocol.subdag;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.host.FairShareLimiter;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubDagWalkTest {
  private final FairShareLimiter<PeerId> room = new FairShareLimiter<>(100, 10);

  /** Returns a traversal for blocks that no other traversal uses. */
  private SubDagWalk walk(String peer, int roots) {
    List<Cid> cids = new ArrayList<>();
    for (int i = 0; i < roots; i++) {
      cids.add(Cid.of(Cid.DAG_CBOR, Bytes.utf8(peer + i).unsafeArray()));
    }
    PeerId requester = PeerId.of(MemoryHosts.key(peer).publicKey());
    return new SubDagWalk(new SubDagRequest(cids, List.of()), requester, room);
  }

  @Test
  void givenAPeerThatTakesAllTheRoom_whenOthersAsk_thenTheyHaveTheirShareAndAllOfItAfterwards() {
    SubDagWalk first = walk("greedy", 200);
    assertThat(first.next(200)).hasSize(100);
    assertThat(walk("greedy", 200).next(200)).isEmpty();
    SubDagWalk second = walk("modest", 50);
    assertThat(second.next(200)).hasSize(10);
    first.end();
    second.end();
    assertThat(walk("modest", 50).next(200)).hasSize(50);
  }
}
