package io.defradb.streams.query;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Describes a Kafka Streams state store that an example exposes for HTTP queries: its name, its URL
 * path and the form of its rows. The store has text keys and JSON rows. Immutable.
 *
 * @param store its name in the topology
 * @param path the route, such as {@code documents}
 * @param keyName the member of a row in a list that contains its key
 * @param shown converts a stored row to the row in the response, {@code null} = deleted
 */
public record QueryableTable(
    String store, String path, String keyName, UnaryOperator<@Nullable JsonNode> shown) {}
