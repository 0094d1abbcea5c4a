package io.defradb.replication.protocol.subdag;

import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.host.Stream;
import io.defradb.libp2p.protocol.bitswap.BlockSource;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.gate.pacing.FlowPacer;
import io.defradb.replication.protocol.rpc.Protocol;
import io.defradb.replication.protocol.rpc.ProtocolServer;
import io.defradb.replication.service.ProtocolRegistry;
import io.defradb.replication.testing.TestGates;
import java.util.Random;
import java.util.concurrent.CompletionStage;

/** Gives a server the blocks of a test instead of those of a database. */
record FixedBlocks<Q>(ProtocolServer.OfStreams<BlockSource, Q> server, BlockSource blocks)
    implements ProtocolServer.OfStreams<BlockSource, Q> {
  /** Serves blocks on a host, and returns the client of that host. */
  static SubDags serve(Host host, BlockSource blocks) {
    var subDags = new SubDags(host, new FlowPacer(() -> FlowSettings.DEFAULT, () -> 0));
    var empty = new Replica("type Unused { name: String }", WriteRandom.of(new Random(1)), null);
    ProtocolRegistry registry = TestGates.registry(empty, host);
    subDags.servers().forEach(server -> registry.serve(new FixedBlocks<>(server, blocks)));
    return subDags;
  }

  @Override
  public Protocol<BlockSource, Q> protocol() {
    return server.protocol();
  }

  @Override
  public CompletionStage<?> serve(BlockSource checked, Stream stream) {
    return server.serve(blocks, stream);
  }
}
