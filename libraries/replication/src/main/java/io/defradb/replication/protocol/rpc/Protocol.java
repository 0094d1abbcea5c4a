package io.defradb.replication.protocol.rpc;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.Check;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * Describes a protocol that a node serves to its peers.
 *
 * @param ids the protocol IDs with the preferred one first, the gRPC method, or the topic
 * @param codec decodes a request, and throws if it is malformed
 * @param <C> what the check gives the server
 * @param <Q> the type of a request
 */
public record Protocol<C, Q>(
    Transport transport,
    List<String> ids,
    Limits limits,
    Function<Bytes, Q> codec,
    Check<C> check) {
  /** The way in which requests arrive. */
  public enum Transport {
    /** Each side writes one message to a new stream. */
    MESSAGE,
    /** The server reads and writes the messages of a stream itself. */
    STREAM,
    /** A gRPC method of {@link RpcServer}. */
    CALL,
    /** A gossip topic. The peer that has delivered a request is checked, and gets the response. */
    TOPIC,
    /** A gossip topic whose responses only the author of the request can read. It is checked. */
    SEALED_TOPIC
  }

  /**
   * Bounds the requests of a protocol.
   *
   * @param timeout ends a stream whose request makes no progress
   * @param openMax number of open requests, beyond which each peer has only {@code fairShare}
   */
  public record Limits(int requestBytesMax, Duration timeout, int openMax, int fairShare) {
    /** Suits calls and topics, whose transports also limit the memory of their open requests. */
    public static final Limits SHARED = new Limits(GrpcMessage.BYTES_MAX, 65_536, 64);

    /** Creates limits with a timeout of 30 seconds. */
    public Limits(int requestBytesMax, int openMax, int fairShare) {
      this(requestBytesMax, Duration.ofSeconds(30), openMax, fairShare);
    }
  }

  /** Describes a protocol with one ID. */
  public Protocol(
      Transport transport, String id, Limits limits, Function<Bytes, Q> codec, Check<C> check) {
    this(transport, List.of(id), limits, codec, check);
  }

  /** Describes a protocol of {@link Transport#MESSAGE}. */
  public static <C, Q> Protocol<C, Q> message(
      String id, Limits limits, Function<Bytes, Q> codec, Check<C> check) {
    return new Protocol<>(Transport.MESSAGE, id, limits, codec, check);
  }

  /** Describes a gRPC method with the {@link Limits#SHARED} limits. */
  public static <C, Q> Protocol<C, Q> call(
      String method, Function<Bytes, Q> codec, Check<C> check) {
    return new Protocol<>(Transport.CALL, method, Limits.SHARED, codec, check);
  }

  /** Decodes a request. Throws if it is too large or malformed. */
  public Q decode(Bytes request) {
    if (request.length() > limits.requestBytesMax) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "the request is too large", "Max", limits.requestBytesMax);
    }
    return codec.apply(request);
  }
}
