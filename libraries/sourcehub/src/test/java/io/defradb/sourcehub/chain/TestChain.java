package io.defradb.sourcehub.chain;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.defradb.crypto.PublicKey;
import io.defradb.error.DefraException;
import io.defradb.sourcehub.wire.Acp;
import io.defradb.sourcehub.wire.Cosmos;
import io.defradb.testing.FreePorts;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A small chain on loopback that speaks the protocols of SourceHub. It checks signatures, sequence
 * numbers, fees and tokens, keeps the state of every block, and fails on demand.
 */
public final class TestChain implements AutoCloseable {
  public static final String ID = "sourcehub-test";

  private static final long BLOCK_MILLIS = 10;
  private static final Metadata.Key<String> HEIGHT =
      Metadata.Key.of("x-cosmos-block-height", Metadata.ASCII_STRING_MARSHALLER);

  /** The ways in which the gRPC services fail. */
  public enum Fault {
    NONE,
    /** The port is closed. */
    KILLED,
    /** Calls get no response. */
    FROZEN,
    /** Calls get an error. */
    ERRORS,
    /** Responses are not protocol buffers. */
    GARBAGE,
    /** Queries show the first block. */
    LAGGING,
    /** Queries show the newest block without any registration. */
    FORGETFUL
  }

  private final Profile profile;
  private final Ledger ledger;
  private final CometServer comet;
  private final ScheduledExecutorService blocks = Executors.newSingleThreadScheduledExecutor();
  private final List<String> calls = Collections.synchronizedList(new ArrayList<>());
  private final int port;
  private Server server;
  private volatile Fault fault = Fault.NONE;
  private volatile boolean isHalted;

  public TestChain(String profileName) throws IOException {
    profile = Profile.named(profileName);
    ledger = new Ledger(profile);
    comet = new CometServer(ledger);
    port = FreePorts.next();
    server = listen();
    var unused =
        blocks.scheduleWithFixedDelay(
            () -> {
              if (!isHalted) {
                ledger.makeBlock();
              }
            },
            0,
            BLOCK_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  public String grpcAddress() {
    return "127.0.0.1:" + port;
  }

  public String cometAddress() {
    return "tcp://127.0.0.1:" + comet.port();
  }

  /** Adds coins to the account of a key, and returns its address. */
  public String fund(PublicKey key, long amount) {
    ledger.fund(profile.address(key), amount);
    return profile.address(key);
  }

  public long balance(String address) {
    return ledger.balance(address);
  }

  /** Returns the IDs of all registered objects. */
  public List<String> objects() {
    return ledger.state(ledger.height()).objectIds();
  }

  /** Returns the names of all called gRPC methods, without their services. */
  public List<String> calls() {
    return List.copyOf(calls);
  }

  /** Returns the tokens of all transactions in blocks, which everybody can read. */
  public List<String> publishedTokens() {
    return ledger.tokens();
  }

  /** Stops or resumes the making of blocks. */
  public void halt(boolean isWanted) {
    isHalted = isWanted;
  }

  public int mempoolSize() {
    return ledger.mempoolSize();
  }

  public void fail(Fault wanted) throws IOException, InterruptedException {
    if (wanted == Fault.KILLED) {
      server.shutdownNow().awaitTermination();
    } else if (fault == Fault.KILLED) {
      server = listen();
    }
    fault = wanted;
  }

  private Server listen() throws IOException {
    return NettyServerBuilder.forAddress(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
        .fallbackHandlerRegistry(
            new HandlerRegistry() {
              @Override
              public ServerMethodDefinition<byte[], byte[]> lookupMethod(
                  String method, String authority) {
                return ServerMethodDefinition.create(
                    ChainConnection.descriptor(method), TestChain.this::accept);
              }
            })
        .build()
        .start();
  }

  private ServerCall.Listener<byte[]> accept(ServerCall<byte[], byte[]> call, Metadata headers) {
    call.request(1);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(byte[] request) {
        calls.add(call.getMethodDescriptor().getBareMethodName());
        if (fault != Fault.FROZEN) {
          call.close(respond(call, headers, request), new Metadata());
        }
      }
    };
  }

  private Status respond(ServerCall<byte[], byte[]> call, Metadata headers, byte[] request) {
    Fault now = fault;
    if (now == Fault.ERRORS) {
      return Status.INTERNAL.withDescription("the store is broken");
    }
    long height =
        now == Fault.LAGGING
            ? 1
            : headers.containsKey(HEIGHT) ? Long.parseLong(headers.get(HEIGHT)) : ledger.height();
    AcpState state =
        now == Fault.FORGETFUL ? ledger.state(height).withoutObjects() : ledger.state(height);
    try {
      byte[] response =
          answer(call.getMethodDescriptor().getFullMethodName(), request, state).toByteArray();
      var shown = new Metadata();
      shown.put(HEIGHT, Long.toString(height));
      call.sendHeaders(shown);
      call.sendMessage(now == Fault.GARBAGE ? new byte[] {-1, -1} : response);
      return Status.OK;
    } catch (DefraException | InvalidProtocolBufferException failure) {
      return Status.UNKNOWN.withDescription(failure.getMessage());
    } catch (StatusRuntimeException failure) {
      return failure.getStatus();
    }
  }

  private MessageLite answer(String method, byte[] request, AcpState state)
      throws InvalidProtocolBufferException {
    return switch (method.replace(
        profile == Profile.VERA ? "vera.acp.Query/" : "sourcehub.acp.Query/", "")) {
      case "Policy" -> state.policy(Acp.PolicyRequest.parseFrom(request).getId());
      case "ObjectOwner" -> state.owner(Acp.OwnerRequest.parseFrom(request));
      case "FilterRelationships" -> state.filter(Acp.FilterRequest.parseFrom(request));
      case "VerifyAccessRequest" -> state.verify(Acp.VerifyRequest.parseFrom(request));
      case "cosmos.base.tendermint.v1beta1.Service/GetNodeInfo" ->
          Cosmos.NodeInfoResponse.newBuilder()
              .setInfo(Cosmos.NodeInfoResponse.Info.newBuilder().setNetwork(ID))
              .build();
      case "cosmos.auth.v1beta1.Query/Account" ->
          Cosmos.AccountResponse.newBuilder()
              .setAccount(
                  TransactionSigner.typed(
                      "cosmos.auth.v1beta1.BaseAccount",
                      ledger
                          .account(Cosmos.AccountRequest.parseFrom(request).getAddress())
                          .orElseThrow(Status.NOT_FOUND::asRuntimeException)))
              .build();
      case "cosmos.tx.v1beta1.Service/BroadcastTx" ->
          Cosmos.BroadcastResponse.newBuilder()
              .setResult(ledger.broadcast(Cosmos.BroadcastRequest.parseFrom(request).getTx()))
              .build();
      default -> throw Status.UNIMPLEMENTED.withDescription(method).asRuntimeException();
    };
  }

  @Override
  public void close() {
    blocks.shutdownNow();
    server.shutdownNow();
    comet.close();
  }
}
