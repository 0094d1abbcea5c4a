package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.text.ControlCharacters;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The CLI commands {@code defradb client encryption}, which rotate the key of a node's store. */
final class EncryptionCommands {
  private static final String PATH = "/storage/key-rotation";
  private static final long POLL_MILLIS = 1_000;

  private EncryptionCommands() {}

  static List<Entry> entries() {
    return List.of(
        Command.named(
                "rotate",
                "Replace the store's key, and wait until the old key is no longer needed",
                EncryptionCommands::rotate)
            .with(Flag.on("no-wait", "Return when the new key is in the keyring")),
        Command.named(
            "status", "Show whether the old key is still needed", EncryptionCommands::status));
  }

  private static void status(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    node.print(node.get(PATH, Map.of()));
  }

  private static void rotate(Call call) throws IOException, InterruptedException {
    NodeCall node = NodeCall.of(call);
    byte[] status = node.send("POST", PATH, Map.of(), null);
    call.console().err().println("The keyring has the new key. Back up the keyring now.");
    String shown = "";
    while (!call.isOn("no-wait") && NodeCall.parse(status).path("oldKeyNeeded").asBoolean()) {
      String progress = progress(NodeCall.parse(status));
      if (!progress.equals(shown)) {
        call.console().err().println(progress);
        shown = progress;
      }
      Thread.sleep(POLL_MILLIS);
      status = node.get(PATH, Map.of());
    }
    node.print(status);
  }

  private static String progress(JsonNode status) {
    String blockingReason = ControlCharacters.escape(status.path("obstacle").asText());
    return status.path("state").asText()
        + ": "
        + status.path("values").asLong()
        + " values"
        + (blockingReason.isEmpty() ? "" : "; the node will try again: " + blockingReason);
  }
}
