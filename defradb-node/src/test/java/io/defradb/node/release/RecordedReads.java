package io.defradb.node.release;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.assertj.core.api.SoftAssertions;

/** A file with requests for {@link SampleStore#read}, each followed by a line with its response. */
record RecordedReads(Path file) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** A feed gets a new ID after a kill and a reboot, and after a restore. */
  private static final Pattern FEED_ID = Pattern.compile("\"feedId\":\"[0-9a-f]+\"");

  void record(SampleStore store, List<String> requests) throws IOException, InterruptedException {
    var lines = new ArrayList<String>();
    for (String request : requests) {
      lines.add(request);
      lines.add(store.read(request));
    }
    Files.createDirectories(file.getParent());
    Files.write(file, lines);
  }

  /** Returns all recorded responses as an array. */
  JsonNode responses() throws IOException {
    List<String> lines = Files.readAllLines(file);
    var responses = JSON.createArrayNode();
    for (int i = 1; i < lines.size(); i += 2) {
      responses.add(JSON.readTree(lines.get(i)));
    }
    return responses;
  }

  /** Asserts that the node gives the recorded responses. */
  void check(SampleStore store) throws IOException, InterruptedException {
    check(store, response -> response);
  }

  /** Asserts the recorded responses after the correction of a wrong result of the release. */
  void check(SampleStore store, UnaryOperator<String> correction)
      throws IOException, InterruptedException {
    List<String> lines = Files.readAllLines(file);
    var all = new SoftAssertions();
    for (int i = 0; i < lines.size(); i += 2) {
      all.assertThat(comparable(store.read(lines.get(i))))
          .as(lines.get(i))
          .isEqualTo(comparable(correction.apply(lines.get(i + 1))));
    }
    all.assertAll();
  }

  /** Removes the feed's ID, and the time of a replicator's last attempt to reach its peer. */
  private static JsonNode comparable(String response) throws IOException {
    JsonNode json = JSON.readTree(FEED_ID.matcher(response).replaceAll("\"feedId\":\"\""));
    json.findParents("LastStatusChange")
        .forEach(replicator -> ((ObjectNode) replicator).remove("LastStatusChange"));
    return json;
  }
}
