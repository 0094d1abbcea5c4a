package io.defradb.request;

import java.util.List;

/**
 * A parsed {@code _similarity} field of a GraphQL query, which requests the dot product of a
 * document's number array and a given vector.
 */
public record Similarity(String responseName, String field, List<Double> vector)
    implements Selection {
  public Similarity {
    vector = List.copyOf(vector);
  }
}
