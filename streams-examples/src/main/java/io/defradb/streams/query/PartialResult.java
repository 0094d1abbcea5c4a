package io.defradb.streams.query;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.streams.errors.InvalidStateStoreException;

/**
 * The part of an interactive query's result that one Kafka Streams instance returns from its own
 * partitions.
 *
 * @param content the rows, or their number
 * @param partitions the partitions of the table that the content covers
 */
record PartialResult(JsonNode content, List<Integer> partitions) {
  /** The response header that lists the partitions. */
  static final String PARTITIONS = "Partitions";

  PartialResult {
    partitions = List.copyOf(partitions);
  }

  /** Creates a result. {@code partitions} has the format of {@link #partitionsText}. */
  static PartialResult of(JsonNode content, String partitions) {
    List<Integer> numbers = new ArrayList<>();
    for (String number : partitions.split(",", -1)) {
      if (!number.isEmpty()) {
        numbers.add(Integer.valueOf(number));
      }
    }
    return new PartialResult(content, numbers);
  }

  String partitionsText() {
    return partitions.stream().map(String::valueOf).collect(Collectors.joining(","));
  }

  /**
   * Checks that the parts cover every partition once. While a partition moves, no instance has it,
   * or both the old and the new one report it, because instances are queried one after the other.
   *
   * @param all partitions of the table
   * @throws InvalidStateStoreException if a partition is missing or repeated
   */
  static void requireWhole(Collection<PartialResult> parts, Set<Integer> all) {
    Set<Integer> reported = new HashSet<>();
    for (PartialResult partialResult : parts) {
      for (Integer partition : partialResult.partitions()) {
        if (!reported.add(partition)) {
          throw new InvalidStateStoreException("partition " + partition + " has just moved");
        }
      }
    }
    if (!reported.containsAll(all)) {
      throw new InvalidStateStoreException("partitions move");
    }
  }
}
