package io.defradb.sourcehub.chain;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.defradb.error.DefraException;
import io.defradb.sourcehub.wire.Cosmos;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Calls the gRPC services of one node of the chain. It checks that the node has the configured
 * chain, and that it receives new blocks and never goes back to an older state. During an outage
 * one caller at a time tries the node and all others fail at once, so that a frozen chain does not
 * occupy all threads. Thread-safe.
 */
public final class ChainConnection implements AutoCloseable {
  /** The height that stands for the newest state. */
  public static final long NEWEST = 0;

  static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final int RESPONSE_BYTES_MAX = 32 << 20;
  private static final long WAIT_STEP_MILLIS = 100;
  private static final Pattern ADDRESS =
      Pattern.compile("(https://)?([\\w.-]+|\\[[0-9a-fA-F:.]+]):(\\d{1,5})");
  private static final Metadata.Key<String> HEIGHT =
      Metadata.Key.of("x-cosmos-block-height", Metadata.ASCII_STRING_MARSHALLER);

  private final String chainId;
  private final NettyChannelBuilder builder;
  private final BlockProgress progress;
  private final Semaphore probe = new Semaphore(1);
  private volatile @Nullable String outage;
  private volatile boolean isIdentified;
  private @Nullable ManagedChannel channel;
  private boolean isClosed;

  /** A response, with the height of the block whose state it shows. */
  public record AtHeight<T>(T value, long height) {}

  /**
   * Creates the connection; the first call opens it.
   *
   * @param address {@code host:port}, or {@code https://host:port} for TLS
   * @param blockPauseMax the time without a new block after which the state counts as outdated
   */
  public ChainConnection(String address, String chainId, Duration blockPauseMax) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches() || Integer.parseInt(parts.group(3)) > 65535) {
      throw ChainErrors.invalidSetting(
          "the gRPC address must be host:port or https://host:port", address);
    }
    if (chainId.isEmpty()) {
      throw ChainErrors.invalidSetting("the chain's ID must be set", chainId);
    }
    this.chainId = chainId;
    this.progress = new BlockProgress(blockPauseMax);
    this.builder =
        NettyChannelBuilder.forTarget("dns:///" + parts.group(2) + ":" + parts.group(3))
            .disableServiceConfigLookUp()
            .maxInboundMessageSize(RESPONSE_BYTES_MAX);
    if (parts.group(1) == null) {
      builder.usePlaintext();
    }
  }

  String chainId() {
    return chainId;
  }

  /** Records that a block exists, so that no older state is accepted as the newest. */
  void noteHeight(long height) {
    progress.note(height);
  }

  /**
   * Waits for a lock whose holder calls the chain. The wait ends with an outage.
   *
   * @param waiting runs repeatedly; an exception from it ends the wait
   */
  public void acquire(Lock lock, Runnable waiting) {
    try {
      long pause = 0;
      do {
        waiting.run();
        String cause = outage;
        if (cause != null && pause > 0) {
          throw ChainErrors.unavailable(cause);
        }
        pause = WAIT_STEP_MILLIS;
      } while (!lock.tryLock(pause, TimeUnit.MILLISECONDS));
    } catch (InterruptedException stop) {
      throw ChainErrors.interrupted();
    }
  }

  /**
   * Reads the state of one block.
   *
   * @param height the block's height, or {@link #NEWEST}
   */
  <T> AtHeight<T> query(String method, MessageLite request, Parser<T> parser, long height) {
    long known = progress.highest();
    AtHeight<T> response = call(method, request, parser, height);
    long shown = response.height;
    if (height == NEWEST ? shown < Math.max(1, known) : shown != height) {
      throw ChainErrors.implausible(
          "it shows block " + shown + " instead of " + (height == NEWEST ? known : height));
    }
    noteHeight(shown);
    progress.requireRecent();
    return response;
  }

  /** Calls a method whose response need not name a block. */
  <T> T call(String method, MessageLite request, Parser<T> parser) {
    return call(method, request, parser, NEWEST).value;
  }

  private <T> AtHeight<T> call(String method, MessageLite request, Parser<T> parser, long height) {
    String cause = outage;
    if (cause != null && !probe.tryAcquire()) {
      throw ChainErrors.unavailable(cause);
    }
    try {
      identify();
      AtHeight<T> response = send(method, request, parser, height);
      outage = null;
      return response;
    } catch (StatusRuntimeException failure) {
      throw translate(failure.getStatus());
    } finally {
      if (cause != null) {
        probe.release();
      }
    }
  }

  /** Checks the chain's ID, because another chain may have a policy with the same ID. */
  private void identify() {
    if (!isIdentified) {
      String network =
          send(
                  "cosmos.base.tendermint.v1beta1.Service/GetNodeInfo",
                  Cosmos.NodeInfoRequest.getDefaultInstance(),
                  Cosmos.NodeInfoResponse.parser(),
                  NEWEST)
              .value
              .getInfo()
              .getNetwork();
      if (!network.equals(chainId)) {
        throw ChainErrors.implausible("its chain is " + network + " instead of " + chainId);
      }
      isIdentified = true;
    }
  }

  private DefraException translate(Status status) {
    Throwable root = status.getCause();
    String detail =
        status.getCode()
            + ": "
            + status.getDescription()
            + (root == null ? "" : ": " + root.getMessage());
    if (status.getCode() == Status.Code.UNAVAILABLE
        || status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
      outage = detail;
      isIdentified = false;
      channel().enterIdle(); // the next call connects at once, without gRPC's growing backoff
    } else {
      outage = null;
    }
    return ChainErrors.unavailable(detail);
  }

  private <T> AtHeight<T> send(String method, MessageLite request, Parser<T> parser, long height) {
    var sent = new Metadata();
    if (height != NEWEST) {
      sent.put(HEIGHT, Long.toString(height));
    }
    var received = new AtomicReference<Metadata>(new Metadata());
    Channel intercepted =
        ClientInterceptors.intercept(
            channel(),
            MetadataUtils.newAttachHeadersInterceptor(sent),
            MetadataUtils.newCaptureMetadataInterceptor(received, new AtomicReference<>()));
    byte[] response =
        ClientCalls.blockingUnaryCall(
            intercepted,
            descriptor(method),
            CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS),
            request.toByteArray());
    try {
      String shown = Objects.requireNonNull(received.get()).get(HEIGHT);
      return new AtHeight<>(parser.parseFrom(response), shown == null ? 0 : Long.parseLong(shown));
    } catch (InvalidProtocolBufferException | NumberFormatException malformed) {
      throw ChainErrors.implausible(method + ": " + malformed.getMessage());
    }
  }

  /** Describes a method by its name alone, which depends on the profile. */
  static MethodDescriptor<byte[], byte[]> descriptor(String method) {
    var bytes =
        new MethodDescriptor.Marshaller<byte[]>() {
          @Override
          public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
          }

          @Override
          public byte[] parse(InputStream message) {
            try {
              return message.readAllBytes();
            } catch (IOException failure) {
              throw new UncheckedIOException(failure);
            }
          }
        };
    return MethodDescriptor.newBuilder(bytes, bytes)
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(method)
        .build();
  }

  private synchronized ManagedChannel channel() {
    if (isClosed) {
      throw ChainErrors.unavailable("the node is stopping");
    }
    if (channel == null) {
      channel = builder.build();
    }
    return channel;
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    if (channel != null) {
      channel.shutdownNow();
    }
  }
}
