package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PublicKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The CLI commands {@code defradb client block verify-signature}, which checks the signature of a
 * commit block, and {@code defradb client node-identity}, which prints the node's public signing
 * identity.
 */
final class BlockCommands {
  private BlockCommands() {}

  static List<Entry> entries() {
    return List.of(
        Command.named(
                "verify-signature",
                "Check that a block was signed by a key",
                BlockCommands::verifySignature)
            .taking(Arguments.exactly(2, "<public-key> <cid>"))
            .with(Flag.text("type", "Type of the key: secp256k1 or ed25519").withShorthand('t')));
  }

  static Command nodeIdentity() {
    return Command.named("node-identity", "Show the node's identity", BlockCommands::showIdentity);
  }

  private static void verifySignature(Call call) {
    String word = call.text("type").orElse(KeyType.SECP256K1.word());
    String given = call.arguments().get(0);
    PublicKey key = PublicKey.parse(word, given);
    Map<String, String> parameters = new LinkedHashMap<>();
    parameters.put("cid", call.arguments().get(1));
    parameters.put("public-key", key.text());
    parameters.put("type", key.type().word());
    NodeCall.of(call).get("/block/verify-signature", parameters);
    call.console().out().println("Block's signature verified");
  }

  private static void showIdentity(Call call) throws IOException {
    NodeCall node = NodeCall.of(call);
    byte[] identity = node.get("/node/identity", Map.of());
    if (new String(identity, StandardCharsets.UTF_8).isBlank()
        || NodeCall.parse(identity).isNull()) {
      call.console().out().println("Node has no identity assigned to it");
    } else {
      node.print(identity);
    }
  }
}
