package io.defradb.cli.command;

import java.util.List;
import java.util.Optional;

/** Points from the commands of DefraDB 1.x, whose public manual newcomers read, to this node's. */
final class LaterCommands {
  /** The words of 1.x, each followed by this node's words. */
  private static final List<String> PAIRS =
      List.of(
          "p2p collection delete",
          "client p2p collection remove",
          "p2p collection list",
          "client p2p collection getall",
          "p2p document delete",
          "client p2p document remove",
          "p2p document list",
          "client p2p document getall",
          "replicator add",
          "client p2p replicator set",
          "replicator list",
          "client p2p replicator getall",
          "collection add",
          "client schema add",
          "collection set-active",
          "client schema set-active",
          "document add",
          "client collection create --name",
          "document get",
          "client collection get --name",
          "document update",
          "client collection update --name",
          "document delete",
          "client collection delete --name",
          "index new",
          "client index create",
          "index delete",
          "client index drop",
          "tx new",
          "client tx create",
          "lens add",
          "client lens set",
          "keyring new",
          "keyring generate",
          "keyring add",
          "keyring import",
          "keyring get",
          "keyring export",
          "sdl generate",
          "client schema print",
          "--collection-name",
          "--name",
          "--sdl",
          "client view add QUERY SDL",
          "--query",
          "client view add QUERY SDL");

  private LaterCommands() {}

  /** Returns a sentence for a command line with an unknown command or flag. */
  static Optional<String> hint(boolean isOfFlag, String... words) {
    String line = " " + String.join(" ", words).replace('=', ' ') + " ";
    for (int i = 0; i < PAIRS.size(); i += 2) {
      if (PAIRS.get(i).startsWith("--") == isOfFlag && line.contains(" " + PAIRS.get(i) + " ")) {
        return Optional.of(
            "`%s` is from DefraDB 1.x; this node follows v0.19, where it is `%s`."
                .formatted(PAIRS.get(i), PAIRS.get(i + 1)));
      }
    }
    return Optional.empty();
  }
}
