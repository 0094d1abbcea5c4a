package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.CommandException;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.db.verify.Finding;
import io.defradb.db.verify.Observer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Makes a running node check its store, for {@code defradb verify}. */
public final class VerifyRequest {
  private VerifyRequest() {}

  /**
   * Passes the node's findings and progress to an observer. Throws unless the check was completed.
   *
   * @param rate bytes per second, such as 32MB; {@code null} = the node's default
   */
  public static void run(Call call, @Nullable String rate, Observer observer) throws IOException {
    Map<String, String> query = rate == null ? Map.of() : Map.of("rate", rate);
    try (OneShotClient.Opened response =
            NodeCall.of(call).openResult("POST", "/storage/verify", query, null);
        var lines =
            new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        JsonNode event = NodeCall.parse(line.getBytes(StandardCharsets.UTF_8));
        if (event.has("done")) {
          return;
        } else if (event.has("error")) {
          throw new CommandException("the check has failed: " + event.path("error").asText());
        } else if (event.has("skippedValues")) {
          observer.skippedValues(event.path("skippedValues").asText());
        } else if (event.has("step")) {
          observer.progress(event.path("step").asText(), event.path("items").asLong());
        } else {
          Finding.Kind kind =
              Finding.Kind.valueOf(event.path("kind").asText().toUpperCase(Locale.ROOT));
          observer.found(
              new Finding(kind, event.path("subject").asText(), event.path("detail").asText()));
        }
      }
    }
    throw new CommandException("the node has stopped before the end of the check");
  }
}
