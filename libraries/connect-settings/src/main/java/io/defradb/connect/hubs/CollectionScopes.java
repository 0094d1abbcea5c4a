package io.defradb.connect.hubs;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.client.NodeClient;
import java.util.List;

/** Gives each collection marks of its own, so that a quiet one repeats nothing after a switch. */
public record CollectionScopes(List<String> names) implements LogComparison.Scopes {
  @Override
  public String query(List<String> some) {
    return "detail=brief&collections=" + NodeClient.encode(String.join(",", some));
  }

  @Override
  public String of(JsonNode entry) {
    return entry.path("collection").asText();
  }
}
