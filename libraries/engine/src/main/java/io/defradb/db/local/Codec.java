package io.defradb.db.local;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Converts a key or a value of a {@link LocalTable} to its stored bytes, and back. Reading throws
 * CORRUPT for invalid bytes.
 */
public record Codec<T>(BiConsumer<T, ByteSink> writer, Function<ByteSource, T> reader) {
  /** No bytes. It is the value of a table that is a set. */
  public static final Codec<Boolean> EMPTY = new Codec<>((_, out) -> {}, in -> true);

  /** All remaining bytes. */
  public static final Codec<Bytes> BYTES = ofBytes(Bytes::unsafeArray, Bytes::wrap);

  /** All remaining bytes, as UTF-8. */
  public static final Codec<String> UTF8 = BYTES.map(Bytes::toUtf8, Bytes::utf8);

  public static final Codec<DocId> DOC_ID = UTF8.map(DocId::new, DocId::text);

  /** UTF-8 after its length. */
  public static final Codec<String> TEXT = new Codec<>((it, out) -> out.text(it), ByteSource::text);

  /** A count, and that many {@link #TEXT}s. */
  public static final Codec<List<String>> TEXTS = TEXT.list();

  /** Names in UTF-8, of which each ends with a zero byte. It is the group of a table. */
  public static final Codec<List<String>> NAMES =
      UTF8.map(it -> List.of(it.split("\0")), it -> String.join("\0", it) + '\0');

  public static final Codec<Long> VARINT =
      new Codec<>((it, out) -> out.varint(it), ByteSource::varint);

  public static final Codec<Cid> CID = new Codec<>((it, out) -> out.cid(it), ByteSource::cid);

  /** Eight bytes in big-endian order. */
  public static final Codec<Long> U64 =
      new Codec<>(
          (it, out) -> out.raw(ByteBuffer.allocate(Long.BYTES).putLong(it).array()),
          in -> ByteBuffer.wrap(in.raw(Long.BYTES)).getLong());

  /** Returns a codec that converts all remaining bytes at once. */
  public static <T> Codec<T> ofBytes(Function<T, byte[]> encode, Function<byte[], T> decode) {
    return new Codec<>((it, out) -> out.raw(encode.apply(it)), in -> decode.apply(in.rest()));
  }

  /** Returns the codec of a type that is stored as a value of this codec. */
  public <U> Codec<U> map(Function<T, U> decode, Function<U, T> encode) {
    return new Codec<>(
        (it, out) -> writer.accept(encode.apply(it), out), in -> decode.apply(reader.apply(in)));
  }

  /** Returns a codec with a fixed first byte, such as the version of a record. */
  public Codec<T> after(int octet) {
    return new Codec<>(
        (it, out) -> writer.accept(it, out.octet(octet)),
        in -> {
          if (in.octet() != octet) {
            throw ByteSource.corrupt(null);
          }
          return reader.apply(in);
        });
  }

  /** Returns a codec like {@link #after}, which reads a record of another version as empty. */
  public Codec<Optional<T>> ifVersion(int version) {
    return new Codec<>(
        (it, out) -> writer.accept(it.orElseThrow(), out.octet(version)),
        in -> in.octet() == version ? Optional.of(reader.apply(in)) : Optional.empty());
  }

  /** Returns the codec of a pair. This codec must not take all remaining bytes. */
  public <U> Codec<Map.Entry<T, U>> and(Codec<U> second) {
    return new Codec<>(
        (it, out) -> {
          writer.accept(it.getKey(), out);
          second.writer.accept(it.getValue(), out);
        },
        in -> Map.entry(reader.apply(in), second.reader.apply(in)));
  }

  /** Returns the codec of a count and that many elements. */
  public Codec<List<T>> list() {
    return new Codec<>(
        (all, out) -> {
          out.varint(all.size());
          all.forEach(it -> writer.accept(it, out));
        },
        in -> in.list(reader));
  }

  /** Returns the codec of pairs up to the end of the bytes. It keeps their order. */
  public <U> Codec<Map<T, U>> mapTo(Codec<U> values) {
    Codec<Map.Entry<T, U>> pair = and(values);
    return new Codec<>(
        (all, out) -> all.entrySet().forEach(it -> pair.writer.accept(it, out)),
        in -> {
          Map<T, U> all = new LinkedHashMap<>();
          while (!in.isAtEnd()) {
            all.put(reader.apply(in), values.reader.apply(in));
          }
          return all;
        });
  }

  public byte[] encode(T value) {
    return encode(new byte[0], value);
  }

  byte[] encode(byte[] prefix, T value) {
    var out = new ByteSink().raw(prefix);
    writer.accept(value, out);
    return out.toBytes();
  }

  public T decode(byte[] stored) {
    return reader.apply(new ByteSource(stored));
  }
}
