package io.defradb.replication.protocol.rpc;

import io.defradb.libp2p.host.Stream;
import io.defradb.multiformats.Bytes;
import java.util.concurrent.CompletionStage;

/**
 * Serves one {@link Protocol}. A server has no access to the database, except through what the
 * protocol's check gives it. Its methods are called on event loops, and must not block.
 */
public sealed interface ProtocolServer<C, Q> {
  Protocol<C, Q> protocol();

  /** Responds to each request with one message. */
  non-sealed interface OfRequests<C, Q> extends ProtocolServer<C, Q> {
    /** Returns the response. A failure resets a stream; calls and topics send its message. */
    CompletionStage<Bytes> respond(C caller, Q request);

    /** Reports a response on a stream. {@code taken} completes when the connection has taken it. */
    default void sent(C caller, Bytes response, CompletionStage<Void> taken) {}

    /** Reports that a stream was reset after the check, because reading or responding failed. */
    default void failed(C caller, Throwable failure) {}
  }

  /** Serves whole streams. */
  non-sealed interface OfStreams<C, Q> extends ProtocolServer<C, Q> {
    /** Serves a stream, and completes when it no longer counts as open. A failure resets it. */
    CompletionStage<?> serve(C caller, Stream stream);
  }
}
