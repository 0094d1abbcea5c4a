package io.defradb.benchmarks.compare;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The HTTP status and body that one node returned in a differential test, with the check for
 * equivalence to the other node's response.
 */
record NodeResponse(int status, String body) {

  boolean isAnswered() {
    return status != 0;
  }

  /**
   * Returns whether the node had an internal error or did not respond, so that there is nothing to
   * compare. The reference cannot read the past of a document in which null was written to an unset
   * field.
   */
  boolean isBroken() {
    return status == 0 || status >= 500 || body.contains("error merging delta: key not found");
  }

  /**
   * Compares two responses. The order of several errors and of a type's members does not matter,
   * and an error of this response may add details to that of {@code other}.
   */
  boolean isEquivalentTo(NodeResponse other) {
    if (status != other.status) {
      return false;
    }
    if (body.equals(other.body)) {
      return true;
    }
    JsonNode one = Json.parse(body);
    JsonNode two = Json.parse(other.body);
    return one.equals(two)
        || hasSameErrors(messages(one), messages(two))
        || (one.path("data").has("__type") && Json.sorted(one).equals(Json.sorted(two)));
  }

  private static boolean hasSameErrors(List<String> actual, List<String> expected) {
    return !actual.isEmpty()
        && actual.size() == expected.size()
        && IntStream.range(0, actual.size())
            .allMatch(i -> isSameError(actual.get(i), expected.get(i)));
  }

  /**
   * Returns whether a message is the expected one, with or without a place, cause or remedy after
   * it.
   */
  private static boolean isSameError(String actual, String expected) {
    String stem = expected.endsWith(".") ? expected.substring(0, expected.length() - 1) : expected;
    return actual.equals(expected)
        || Stream.of(". ", ", ", ": ", " in line ").anyMatch(it -> actual.startsWith(stem + it));
  }

  /**
   * Removes what varies: the random CID in the error of a rejected increment, and the order of
   * equally good suggestions.
   */
  private static String comparable(String message) {
    int suggestions = message.indexOf(" Did you mean ");
    if (suggestions > 0) {
      String[] words = message.substring(suggestions).split("\\W+");
      Arrays.sort(words);
      return message.substring(0, suggestions) + String.join(" ", words);
    }
    return message.startsWith("error merging delta")
        ? message.replaceAll("Cid: \\w+", "")
        : message;
  }

  private static List<String> messages(JsonNode response) {
    List<String> messages = new ArrayList<>();
    response.path("errors").forEach(it -> messages.add(comparable(it.path("message").asText())));
    if (response.has("error")) {
      messages.add(comparable(response.get("error").asText()));
    }
    messages.sort(null);
    return messages;
  }
}
