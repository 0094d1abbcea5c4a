/**
 * A minimal protocol buffers codec for libp2p. Its messages are few and small, so each is a record
 * that encodes itself with {@link io.defradb.libp2p.protobuf.ProtobufReader} and {@link
 * io.defradb.libp2p.protobuf.ProtobufWriter}; IDs stay bytes and signed bytes stay exact. Free of
 * I/O.
 */
@NullMarked
package io.defradb.libp2p.protobuf;

import org.jspecify.annotations.NullMarked;
