package io.defradb.benchmarks.node;

import io.defradb.crypto.KeyType;
import io.defradb.crypto.PrivateKey;
import io.defradb.engine.DaemonThreads;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.hub.JoinRequest;
import io.defradb.fleet.hub.ReportCodec;
import io.defradb.fleet.peer.HelloProtocol;
import io.defradb.fleet.peer.RecordExchange;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.identity.Identity;
import io.defradb.libp2p.TcpHost;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.libp2p.protocol.identify.Identify;
import io.defradb.libp2p.protocol.ping.Ping;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.FlowSettings;
import io.defradb.replication.gate.changes.PullRequest;
import io.defradb.replication.gate.pacing.FlowPacer;
import io.defradb.replication.protocol.batch.BatchSender;
import io.defradb.replication.protocol.pull.PullClient;
import io.defradb.replication.protocol.push.PushLog;
import io.defradb.replication.protocol.push.Receipt;
import io.defradb.replication.protocol.rpc.SingleMessages;
import io.defradb.replication.service.PeerNetwork;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;

/**
 * A member of a fleet without a store. It joins a hub over a real connection, follows its flows,
 * reports, and pushes commits that were signed beforehand. A thousand leave the hub a core.
 */
final class ReplayDevice implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int MESSAGE_BYTES_MAX = 1 << 20;
  private static final int BATCH_MAX = 128;

  final String site;
  final Identity identity;

  /** The commits to replay. */
  final Queue<PushLog> readings = new ArrayDeque<>();

  private final TcpHost tcp;
  private final Connection connection;
  private final BatchSender sender;
  private final Fields hello;
  private final Queue<Written> unsent = new ArrayDeque<>();
  private boolean isSending;

  private record Written(PushLog commit, Runnable onStored) {}

  ReplayDevice(String site, JoinToken token) {
    var random = new SecureRandom();
    PrivateKey key = PrivateKey.generate(KeyType.ED25519, random);
    this.site = site;
    identity = Identity.generate(KeyType.SECP256K1, random);
    tcp = new TcpHost(key, random, InstantSource.system(), 1, DaemonThreads::new);
    connection = tcp.host().connect(token.hub()).toCompletableFuture().join();
    hello =
        call(
                HelloProtocol.PROTOCOL,
                new Fields()
                    .put("c", Bytes.EMPTY)
                    .put("n", 0L)
                    .put("d", Bytes.EMPTY)
                    .put("r", Bytes.EMPTY)
                    .put("fleet", token.fleetId())
                    .put("instance", 1L)
                    .put("join", JoinRequest.create(token, id(), identity, List.of()).toFields()))
            .join();
    Identify.serve(tcp.host(), key, "benchmark", InstantSource.system());
    Ping.serve(tcp.host());
    tcp.host()
        .handle(
            List.of(RecordExchange.PROTOCOL),
            stream ->
                stream
                    .readToEnd(MESSAGE_BYTES_MAX, TIMEOUT)
                    .thenRun(() -> {
                      stream.write(inventory().encode());
                      stream.closeWrite();
                    }));
    sender =
        new BatchSender(tcp.host(), new FlowPacer(() -> FlowSettings.DEFAULT, System::nanoTime));
    report().join();
  }

  PeerId id() {
    return tcp.host().id();
  }

  private CompletableFuture<Fields> call(String protocol, Fields request) {
    return connection
        .open(List.of(protocol))
        .thenCompose(
            stream -> SingleMessages.request(stream, request.encode(), MESSAGE_BYTES_MAX, TIMEOUT))
        .thenApply(Fields::decode)
        .toCompletableFuture();
  }

  /** Returns the hub's own inventory of records, so that it sends none. */
  private Fields inventory() {
    return new Fields()
        .put("c", hello.bytes("c"))
        .put("n", hello.number("n"))
        .put("d", hello.bytes("d"))
        .put("r", hello.bytes("r"))
        .put("v", 0L);
  }

  CompletableFuture<Fields> report() {
    var report =
        new MemberReport(
            PeerNetwork.VERSION,
            hello.number("n"),
            "",
            0,
            Duration.ZERO,
            1L << 34,
            0,
            0,
            0,
            List.of(),
            List.of(),
            MemberAccount.EMPTY);
    return call(
        RecordExchange.PROTOCOL,
        inventory().put("a", 0L).put("report", ReportCodec.encode(report)));
  }

  /**
   * Follows collections until the device is closed, and passes on the number of listed documents.
   */
  void follow(List<String> collectionIds, Bytes position, LongConsumer listed) {
    String filter = "{\"site\":{\"_eq\":\"" + site + "\"}}";
    var request =
        new PullRequest.Changes(
            collectionIds.stream().map(id -> new PullRequest.Selection(id, filter)).toList(),
            position,
            Duration.ofMinutes(5),
            true);
    var _ =
        new PullClient(connection)
            .changes(request)
            .thenAccept(page -> {
              page.parts().forEach(part -> listed.accept(part.matching().size()));
              follow(collectionIds, page.position(), listed);
            });
  }

  /**
   * Pushes the next reading. As on a device, readings wait for the response to earlier readings.
   */
  synchronized void write(Runnable onStored) {
    unsent.add(new Written(readings.remove(), onStored));
    if (!isSending) {
      send();
    }
  }

  private synchronized void send() {
    isSending = !unsent.isEmpty() && connection.isOpen();
    if (isSending) {
      List<PushLog> batch = unsent.stream().limit(BATCH_MAX).map(Written::commit).toList();
      List<CompletableFuture<Receipt>> receipts =
          sender.send(connection.remotePeer(), batch, TIMEOUT).stream()
              .map(CompletionStage::toCompletableFuture)
              .toList();
      var _ =
          CompletableFuture.allOf(receipts.toArray(CompletableFuture[]::new))
              .whenComplete((done, failure) -> {
                if (failure == null
                    && receipts.stream()
                        .allMatch(it -> it.join().status() == Receipt.Status.STORED)) {
                  stored(batch.size());
                } else {
                  connection.loop().schedule(Duration.ofSeconds(1), this::send);
                }
              });
    }
  }

  private synchronized void stored(int count) {
    for (int i = 0; i < count; i++) {
      unsent.remove().onStored.run();
    }
    send();
  }

  @Override
  public void close() {
    tcp.close();
  }
}
