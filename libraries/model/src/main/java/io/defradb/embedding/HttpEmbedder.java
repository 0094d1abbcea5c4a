package io.defradb.embedding;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.BearerTokens;
import io.defradb.json.JsonTrees;
import io.defradb.retry.Backoff;
import io.defradb.schema.CollectionVersion.VectorEmbedding;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Computes the embedding vector of a text by calling the HTTP API of Ollama or an OpenAI-compatible
 * provider. It posts to {@code /embeddings} below the provider's URL. For {@code ollama} the
 * request is {@code {"model", "prompt"}} and the response {@code {"embedding": [..]}}; for {@code
 * openai} and compatible providers they are {@code {"model", "input"}} and {@code {"data":
 * [{"embedding": [..]}]}}. Vectors from {@code ollama} are normalized to length 1; {@code openai}
 * returns normalized ones. Redirects are not followed. A request that meets a rate limit is
 * repeated after the pause that the provider asks for.
 */
public final class HttpEmbedder implements Embedder {
  private static final String OPENAI = "openai";
  private static final Map<String, String> URLS =
      Map.of("ollama", "http://localhost:11434/api", OPENAI, "https://api.openai.com/v1");
  private static final double LENGTH_TOLERANCE = 1e-6;
  private static final int STATUS_OK = 200;
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofMillis(250), Duration.ofHours(1));
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Supplier<HttpClient> http;
  private final ApiKey apiKey;
  private final Limits limits;
  private @Nullable HttpClient client;

  /**
   * The limits for a provider's response.
   *
   * @param answerMax timeout from a request to its complete response, and the time after the first
   *     request within which a text is sent again
   */
  public record Limits(Duration answerMax, int answerBytesMax) {
    /** One minute and 4 MiB, enough for a vector of some hundred thousand numbers. */
    public static final Limits DEFAULT = new Limits(Duration.ofMinutes(1), 4 << 20);
  }

  /**
   * The operator's API key for {@code openai}. It is sent only to known URLs, because a schema may
   * contain any URL and its author could otherwise obtain the key.
   *
   * @param secret the key, empty = none
   * @param baseUrl URL that may receive the key besides the provider's own, empty = none
   */
  public record ApiKey(String secret, String baseUrl) {
    boolean isFor(String url) {
      return !secret.isEmpty() && (url.equals(URLS.get(OPENAI)) || url.equals(baseUrl));
    }

    /** Omits the secret, which must not be logged. */
    @Override
    public String toString() {
      return "ApiKey[baseUrl=" + baseUrl + "]";
    }
  }

  /** Creates an embedder. {@code http} is called once, on first use, to create the client. */
  public HttpEmbedder(Supplier<HttpClient> http, ApiKey apiKey, Limits limits) {
    this.http = http;
    this.apiKey = apiKey;
    this.limits = limits;
  }

  @Override
  public List<Float> embed(VectorEmbedding how, String text, Runnable waiting) {
    boolean isOpenAi = how.provider().equals(OPENAI);
    HttpRequest request = request(how, isOpenAi, text);
    long pausesEndNanos = System.nanoTime() + limits.answerMax().toNanos();
    for (int retry = 0; ; retry++) {
      HttpResponse<byte[]> response = send(request, waiting);
      if (response.statusCode() == STATUS_OK) {
        List<Float> vector = vector(response.body(), isOpenAi);
        return isOpenAi ? vector : ofLengthOne(vector);
      }
      var error = new ProviderError(response);
      Duration backoff = BACKOFF.step(retry);
      Duration asked = error.retryAfter().orElse(Duration.ZERO);
      Duration pause = asked.compareTo(backoff) > 0 ? asked : backoff;
      Duration left = Duration.ofNanos(pausesEndNanos - System.nanoTime());
      if (!error.isRateLimit() || pause.compareTo(left) > 0) {
        throw failure(how, error);
      }
      await(new CountDownLatch(1), pause, waiting); // nothing but a cancellation ends the pause
    }
  }

  private DefraException failure(VectorEmbedding how, ProviderError error) {
    var context = new LinkedHashMap<String, String>();
    context.put("Field", how.fieldName());
    String message = error.message();
    if (!message.isEmpty()) {
      boolean hasSecret = !apiKey.secret().isEmpty();
      context.put("Reason", hasSecret ? message.replace(apiKey.secret(), "***") : message);
    }
    error.retryAfter().ifPresent(it -> context.put("RetryAfter", it.toSeconds() + "s"));
    return new DefraException(
        error.isAboutInput() ? ErrorCode.INVALID_VALUE : ErrorCode.UNAVAILABLE,
        "error response from the embedding API: " + error.status(),
        context,
        null);
  }

  private HttpRequest request(VectorEmbedding how, boolean isOpenAi, String text) {
    String base = how.url().isEmpty() ? URLS.getOrDefault(how.provider(), "") : how.url();
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    body.put("model", how.model());
    body.put(isOpenAi ? "input" : "prompt", text);
    try {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create(base + "/embeddings"))
              .version(HttpClient.Version.HTTP_1_1) // uvicorn drops the body of an upgrade request
              .header("Content-Type", "application/json")
              .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
      return isOpenAi && apiKey.isFor(base)
          ? request.header("Authorization", BearerTokens.header(apiKey.secret())).build()
          : request.build();
    } catch (IllegalArgumentException e) {
      throw fault("couldn't create request: " + e.getMessage(), e);
    }
  }

  /**
   * Sends the request with a timeout for the whole response; the client's own timeout ends with the
   * headers.
   */
  private HttpResponse<byte[]> send(HttpRequest request, Runnable waiting) {
    waiting.run();
    CompletableFuture<HttpResponse<byte[]>> response =
        client().sendAsync(request, head -> new BoundedBody(limits.answerBytesMax()));
    try {
      var done = new CountDownLatch(1);
      var _ = response.whenComplete((result, failure) -> done.countDown());
      if (!await(done, limits.answerMax(), waiting)) {
        throw fault("couldn't send request: the embedding provider did not respond in time", null);
      }
      return response.join();
    } catch (CompletionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      boolean isAway = cause instanceof ConnectException;
      throw fault(
          "couldn't send request: "
              + (isAway ? "the embedding provider cannot be reached" : cause.getMessage()),
          cause);
    } finally {
      response.cancel(true);
    }
  }

  /** Waits until {@code done} opens or the time is up, and returns whether it opened. */
  private static boolean await(CountDownLatch done, Duration timeout, Runnable waiting) {

    long endNanos = System.nanoTime() + timeout.toNanos();
    try {
      for (long left = timeout.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
        if (done.await(Math.min(left, CHECK_NANOS), TimeUnit.NANOSECONDS)) {
          return true;
        }
        waiting.run();
      }
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw fault("couldn't send request: interrupted", e);
    }
  }

  private synchronized HttpClient client() {
    HttpClient made = client;
    if (made == null) {
      made = http.get();
      client = made;
    }
    return made;
  }

  private static List<Float> vector(byte[] body, boolean isOpenAi) {
    JsonNode answer;
    try {
      answer = JsonTrees.parseFirst(body);
    } catch (JsonProcessingException e) {
      throw fault("couldn't unmarshal response body: " + e.getOriginalMessage(), e);
    } catch (IOException e) {
      throw fault("couldn't unmarshal response body: " + e.getMessage(), e);
    }
    JsonNode numbers =
        isOpenAi ? answer.path("data").path(0).path("embedding") : answer.path("embedding");
    if (!numbers.isArray() || numbers.isEmpty()) {
      throw fault("no embeddings found in the response", null);
    }
    List<Float> vector = new ArrayList<>(numbers.size());
    for (JsonNode number : numbers) {
      float value = number.floatValue();
      if (!number.isNumber() || !Float.isFinite(value)) {
        throw fault("couldn't unmarshal response body: the vector contains a non-number", null);
      }
      vector.add(value);
    }
    return vector;
  }

  /**
   * Normalizes a vector in single precision, as the Go node does, so that stored vectors are equal.
   */
  private static List<Float> ofLengthOne(List<Float> vector) {
    double exact = 0;
    float squares = 0;
    for (float number : vector) {
      exact += (double) number * number;
      squares += number * number;
    }
    if (Math.abs(Math.sqrt(exact) - 1) < LENGTH_TOLERANCE || squares == 0) {
      return vector;
    }
    float length = (float) Math.sqrt(squares);
    return vector.stream().map(it -> it / length).toList();
  }

  private static DefraException fault(String text, @Nullable Throwable cause) {
    return new DefraException(ErrorCode.UNAVAILABLE, text, Map.of(), cause);
  }
}
