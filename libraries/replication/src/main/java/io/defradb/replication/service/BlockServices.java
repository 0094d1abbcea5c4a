package io.defradb.replication.service;

import io.defradb.db.Database;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.libp2p.host.Host;
import io.defradb.libp2p.protocol.bitswap.Bitswap;
import io.defradb.libp2p.protocol.bitswap.BitswapSettings;
import io.defradb.replication.access.AccessCheckedBlocks;
import io.defradb.replication.access.AccessCheckedHeads;
import io.defradb.replication.access.AccessCheckedKeys;
import io.defradb.replication.access.PeerIdentities;
import io.defradb.replication.keyexchange.KeyExchange;
import io.defradb.replication.pacing.FlowPacer;
import io.defradb.replication.pushlog.BlockRequestTracker;
import io.defradb.replication.pushlog.KeySource;
import io.defradb.replication.replicator.FilterCompiler;
import io.defradb.replication.rpc.RpcClient;
import io.defradb.replication.schema.SchemaServer;
import io.defradb.replication.scope.Scopes;
import io.defradb.replication.subdag.SubDags;
import io.defradb.v019.json.JsonBody;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Creates and closes the services that transfer blocks, keys and types to the peers that may read
 * them.
 */
final class BlockServices implements AutoCloseable {
  final FilterCompiler filters;
  final Scopes scopes;
  final FlowPacer pacer;
  final RpcClient client;
  final PeerIdentities identities;
  final AccessCheckedHeads visibleHeads;
  final BlockRequestTracker requestTracker;
  final Bitswap bitswap;
  final SubDags subDags;
  private final @Nullable KeyExchange keys;

  BlockServices(PeerContext context, GossipServices gossip) {
    Host host = context.host();
    Database database = context.database();
    Executor workers = context.workers();
    PeerPolicy policy = context.settings().policy();
    var json = new JsonFilters(new GraphqlParser());
    filters =
        (collection, filter, catalog) ->
            json.compileForNode(collection, JsonBody.parse(filter), catalog);
    scopes = new Scopes(context.sharing(), filters::compile);
    pacer = new FlowPacer(context.sharing(), host.loop()::nanoTime);
    client = new RpcClient(host);
    identities =
        new PeerIdentities(
            client, host.id(), policy.provenIdentity(), context.clock(), scopes::sharesRights);
    host.listen(identities);
    visibleHeads = new AccessCheckedHeads(database, scopes, identities::of, workers);
    var guard = new AccessCheckedKeys(database, scopes, identities, workers);
    keys =
        policy.hasKeyExchange()
            ? new KeyExchange(
                database,
                guard,
                gossip.topics,
                host.id(),
                policy.did(),
                host.loop(),
                workers,
                context.random())
            : null;
    var blocks = new AccessCheckedBlocks(database, scopes, identities, workers);
    requestTracker = new BlockRequestTracker(blocks, host.loop());
    bitswap = new Bitswap(host, requestTracker, BitswapSettings.DEFAULT);
    subDags = new SubDags(host, blocks, pacer);
    new SchemaServer(database, context.sharing(), identities::of, workers).serve(host);
  }

  KeySource keySource() {
    return keys == null ? KeySource.NONE : keys;
  }

  void start() {
    if (keys != null) {
      keys.join();
    }
  }

  @Override
  public void close() {
    if (keys != null) {
      keys.close();
    }
    bitswap.close();
  }
}
