package io.defradb.replication.protocol.subdag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.libp2p.host.NetworkHost;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import io.defradb.libp2p.testing.MemoryHosts;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Fetches single blocks in parts from peers that are honest, silent or wrong. */
@SuppressWarnings("FutureReturnValueIgnored") // the requester sees a failure
class BlockPartsTest {
  private static final Bytes BLOCK = Bytes.utf8("block ".repeat(100_000));
  private static final Cid CID = Cid.of(Cid.DAG_CBOR, BLOCK.unsafeArray());

  private final MemoryHosts hosts = new MemoryHosts(1);
  private final NetworkHost server = hosts.host("server");
  private final NetworkHost requester = hosts.host("requester");
  private final SubDags subDags = FixedBlocks.serve(requester, source(Optional.empty()));

  private static BlockSource source(Optional<Bytes> block) {
    return (peer, cids, max) -> CompletableFuture.completedFuture(List.of(block));
  }

  private CompletionStage<Bytes> fetch() {
    hosts.await(requester.connect(MemoryHosts.addresses(server)));
    return subDags.fetchBlock(server.id(), CID);
  }

  private void respondWith(int length, int bytes) {
    server.handle(
        List.of(SubDags.PARTS_PROTOCOL),
        stream ->
            stream
                .readToEnd(100, Duration.ofSeconds(1))
                .thenRun(() -> {
                  stream.write(
                      Bytes.wrap(
                          ByteBuffer.allocate(Integer.BYTES + bytes).putInt(length).array()));
                  stream.closeWrite();
                }));
  }

  private void assertFails(String text) {
    assertThatThrownBy(() -> hosts.await(fetch())).hasMessageContaining(text);
  }

  @Test
  void givenAPeerThatLeavesForLong_whenFetchedAgain_thenOnlyTheRestIsSent() {
    var unused = FixedBlocks.serve(server, source(Optional.of(BLOCK)));
    hosts.network().limitRate(50_000);
    CompletionStage<Bytes> first = fetch();
    hosts.network().schedule().runFor(Duration.ofSeconds(6));
    hosts.network().part("server", "requester");
    hosts.network().cut("server", "requester");
    assertThatThrownBy(() -> hosts.await(first)).hasMessageContaining("closed");

    hosts.network().join("server", "requester");
    long before = hosts.network().sentBytes("server");
    assertThat(hosts.await(fetch())).isEqualTo(BLOCK);
    assertThat(hosts.network().sentBytes("server") - before).isLessThan(BLOCK.length() * 6L / 10);
  }

  @Test
  void givenAPeerWithoutTheBlock_whenFetched_thenItIsNotFound() {
    var unused = FixedBlocks.serve(server, source(Optional.empty()));
    assertFails("does not have the block");
  }

  @Test
  void givenOtherBytes_whenFetched_thenTheyAreRejected() {
    var unused =
        FixedBlocks.serve(server, source(Optional.of(Bytes.utf8("other ".repeat(100_000)))));
    assertFails("does not match its CID");
  }

  @Test
  void givenALengthBeyondTheMemory_whenReported_thenTheErrorNamesTheRemedy() {
    respondWith(Integer.MAX_VALUE, PeerDownloads.FIRST_PART_BYTES);
    assertFails("larger heap");
  }

  @Test
  void givenMoreOrFewerBytesThanRequested_whenReceived_thenTheFetchFails() {
    respondWith(100, 101);
    assertFails("more bytes than requested");
    respondWith(100, 99);
    assertFails("truncated response");
  }

  @Test
  void givenASilentPeer_whenFetched_thenItEndsByItself() {
    server.handle(List.of(SubDags.PARTS_PROTOCOL), stream -> {});
    assertFails("in time");
  }

  @Test
  void givenFullMemory_whenAnotherBlockBegins_thenOnlyInterruptedOnesMakeRoom() {
    var partials = new PartialBlocks(requester.loop(), 100);
    ByteBuffer first = partials.allocate(60);
    assertThatThrownBy(() -> partials.allocate(60)).hasMessageContaining("too many large blocks");

    partials.keep(server.id(), CID, first);
    assertThat(partials.allocate(60).capacity()).isEqualTo(60);
    assertThat(partials.contains(server.id(), CID)).isFalse();
  }
}
