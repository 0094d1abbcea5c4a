package io.defradb.embedding;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.json.JsonTrees;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Interprets an unsuccessful response of an embedding provider: its cause, and when to retry. */
final class ProviderError {
  private static final int MESSAGE_CHARS_MAX = 300;

  /** The locations of the message in the responses of OpenAI, Ollama, vLLM and FastAPI. */
  private static final List<String> MESSAGES =
      List.of("/error/message", "/error", "/message", "/detail", "/detail/0/msg");

  /** The words with which Ollama and llama.cpp reject a long text, under status 500. */
  private static final Pattern TOO_LONG =
      Pattern.compile("(?i)context (length|size|window)|input is too (large|long)");

  private final HttpResponse<byte[]> response;

  ProviderError(HttpResponse<byte[]> response) {
    this.response = response;
  }

  int status() {
    return response.statusCode();
  }

  /** Returns whether the provider rejects the text, so that a retry would fail again. */
  boolean isAboutInput() {
    return switch (status()) {
      case 400, 413, 422 -> true;
      case 500 -> TOO_LONG.matcher(message()).find();
      default -> false;
    };
  }

  /** Returns whether the provider asks for a pause before the next attempt. */
  boolean isRateLimit() {
    return status() == 429 || (status() == 503 && retryAfter().isPresent());
  }

  /** Returns the pause in the header {@code Retry-After}, which has seconds or a date. */
  Optional<Duration> retryAfter() {
    String header = response.headers().firstValue("Retry-After").orElse("").strip();
    if (header.matches("\\d{1,9}(\\.\\d+)?")) {
      return Optional.of(Duration.ofMillis((long) (Double.parseDouble(header) * 1000)));
    }
    try {
      Instant time = DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from);
      Instant sent =
          DateTimeFormatter.RFC_1123_DATE_TIME.parse(
              response.headers().firstValue("Date").orElse(""), Instant::from);
      return Optional.of(Duration.between(sent, time));
    } catch (DateTimeParseException malformed) {
      return Optional.empty();
    }
  }

  /**
   * Returns the start of the provider's message on one line; empty if there is none. The message
   * about a wrong API key is left out, because it quotes the key.
   */
  String message() {
    if (status() == 401 || status() == 403) {
      return "";
    }
    String line = wholeMessage().replaceAll("[\\s\\p{Cntrl}]+", " ").strip();
    return line.codePointCount(0, line.length()) <= MESSAGE_CHARS_MAX
        ? line
        : line.substring(0, line.offsetByCodePoints(0, MESSAGE_CHARS_MAX)) + "…";
  }

  private String wholeMessage() {
    try {
      JsonNode body = JsonTrees.parseFirst(response.body());
      return MESSAGES.stream()
          .map(body::at)
          .filter(JsonNode::isTextual)
          .map(JsonNode::textValue)
          .findFirst()
          .orElse("");
    } catch (IOException notJson) {
      String text = new String(response.body(), StandardCharsets.UTF_8).strip();
      return text.startsWith("<") ? "" : text; // the page of a proxy explains nothing
    }
  }
}
