package io.defradb.db.retention.summary;

import io.defradb.crdt.Delta;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The value of an Int counter, divided into series of increments. Every node has a beginning of
 * each series, so two sums merge exactly without their blocks: the longer part of each series
 * counts. A series is a {@link RunNonce run}, or else one signer, or a single one of the first
 * blocks.
 *
 * @param height of the highest increment
 * @param parts by series; {@code null} if they are unknown, as after a cut in store format 2
 */
public record CounterSum(long total, long height, @Nullable Map<Bytes, Part> parts) {
  /** The sum without an increment. */
  public static final CounterSum NONE = new CounterSum(0, 0, Map.of());

  static final int PARTS_MAX = 4_096;

  private static final int RUN = 'r';
  private static final int SIGNER = 's';
  private static final int BLOCK = 'b';

  /**
   * The beginning of one series.
   *
   * @param height separates its increments from the later ones
   */
  public record Part(long count, long height, long sum) {}

  /** Returns the series of an increment. {@code signer} is that of its commit, or empty. */
  public static Bytes series(Cid cid, Delta.Counter delta, Supplier<String> signer) {
    var out = new ByteSink();
    OptionalLong run = RunNonce.run(delta.nonce());
    if (delta.priority() <= RunNonce.FIRST_HEIGHTS) {
      out.octet(BLOCK).cid(cid);
    } else if (run.isPresent()) {
      out.octet(RUN).varint(run.getAsLong());
    } else {
      out.octet(SIGNER).text(signer.get());
    }
    return Bytes.wrap(out.toBytes());
  }

  /** Returns whether the sum is known to include an increment. */
  public boolean includes(Bytes series, long incrementHeight) {
    Part part = parts == null ? null : parts.get(series);
    return part != null && incrementHeight <= part.height;
  }

  /** Returns the heights of the increments that are series of their own. */
  public Map<Cid, Long> singleBlocks() {
    Map<Cid, Long> blocks = new HashMap<>();
    Objects.requireNonNullElse(parts, Map.<Bytes, Part>of())
        .forEach((series, part) -> {
          var in = new ByteSource(series.unsafeArray());
          if (in.octet() == BLOCK) {
            blocks.put(in.cid(), part.height);
          }
        });
    return blocks;
  }

  /** Returns whether {@link #merge} counts every increment of both sums once. */
  public boolean mergesExactly(CounterSum other) {
    if (height == 0 || other.height == 0) {
      return true;
    }
    Map<Bytes, Part> theirs = other.parts;
    if (parts == null || theirs == null) {
      return total == other.total && height == other.height;
    }
    return parts.entrySet().stream()
        .allMatch(own -> {
          Part their = theirs.get(own.getKey());
          return their == null
              || their.count != own.getValue().count
              || their.sum == own.getValue().sum;
        });
  }

  /**
   * Returns whether both sums have different parts of one signer. One part begins the other only if
   * that signer was not restored in between, which the sums cannot tell.
   */
  public boolean differsInSigner(CounterSum other) {
    Map<Bytes, Part> theirs = other.parts;
    return parts != null
        && theirs != null
        && parts.entrySet().stream()
            .filter(own -> new ByteSource(own.getKey().unsafeArray()).octet() == SIGNER)
            .anyMatch(own -> {
              Part their = theirs.get(own.getKey());
              return their != null && their.count != own.getValue().count;
            });
  }

  /** Returns the sum of the increments of both. Without their parts, the longer history counts. */
  public CounterSum merge(CounterSum other) {
    if (parts == null || other.parts == null) {
      return Collections.max(
          List.of(this, other),
          Comparator.comparingLong(CounterSum::height).thenComparingLong(CounterSum::total));
    }
    Map<Bytes, Part> all = new TreeMap<>(parts);
    other.parts.forEach((series, part) ->
        all.merge(
            series,
            part,
            BinaryOperator.maxBy(
                Comparator.comparingLong(Part::count).thenComparingLong(Part::sum))));
    return new CounterSum(
        all.values().stream().mapToLong(Part::sum).sum(),
        Math.max(height, other.height),
        all.size() > PARTS_MAX ? null : all);
  }

  /** Returns whether the sum is known to include all increments of another. */
  public boolean includes(CounterSum other) {
    Map<Bytes, Part> own = parts;
    if (own == null || other.parts == null) {
      return other.height < height || (other.height == height && other.total == total);
    }
    return other.parts.entrySet().stream()
        .allMatch(their ->
            own.getOrDefault(their.getKey(), new Part(0, 0, 0)).count >= their.getValue().count);
  }

  /** Encodes the sum. */
  public Bytes encode() {
    var out = new ByteSink().varint(total).varint(height).bool(parts != null);
    if (parts != null) {
      out.varint(parts.size());
      new TreeMap<>(parts)
          .forEach((series, part) ->
              out.prefixed(series).varint(part.count).varint(part.height).varint(part.sum));
    }
    return Bytes.wrap(out.toBytes());
  }

  /** Decodes a sum. Throws CORRUPT. */
  public static CounterSum decode(Bytes bytes) {
    var in = new ByteSource(bytes.unsafeArray());
    long total = in.varint();
    long height = in.varint();
    if (!in.bool()) {
      return new CounterSum(total, height, null);
    }
    Map<Bytes, Part> parts = new TreeMap<>();
    for (int i = in.count(); i > 0; i--) {
      parts.put(in.prefixed(), new Part(in.varint(), in.varint(), in.varint()));
    }
    if (parts.values().stream().mapToLong(Part::sum).sum() != total) {
      throw ByteSource.corrupt(null);
    }
    return new CounterSum(total, height, parts);
  }
}
