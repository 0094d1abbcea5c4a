package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Entry;
import java.util.List;
import java.util.Map;

/**
 * The CLI commands below {@code defradb client p2p admission}, which admit peers to collections.
 */
final class AdmissionCommands {
  private static final String PATH = "/p2p/admissions";

  private AdmissionCommands() {}

  static List<Entry> entries() {
    return List.of(
        Command.named(
            "close",
            "Exclude all peers that are not admitted, also local and otherwise named ones",
            call -> NodeCall.of(call).send("POST", PATH + "/close", Map.of(), null)),
        Command.named("delete", "End the admission of a peer", call -> admit(call, List.of()))
            .taking(Arguments.exactly(1, "<peer>")),
        Command.named(
            "list",
            "List the admitted peers, and the rejected ones with the command that admits each",
            call -> {
              NodeCall node = NodeCall.of(call);
              node.print(node.get(PATH, Map.of()));
            }),
        Command.named(
            "open",
            "Delete the list, and open the node to every peer",
            call -> NodeCall.of(call).send("DELETE", PATH, Map.of(), null)),
        Command.named(
                "set",
                "Admit a peer to these collections, or without a list to all present and later ones",
                call ->
                    admit(
                        call,
                        call.arguments().size() < 2
                            ? List.of("*")
                            : P2pCommands.names(call.arguments().get(1))))
            .taking(Arguments.between(1, 2, "<peer> [collection[,another...]]")));
  }

  private static void admit(Call call, List<String> collections) {
    NodeCall.of(call)
        .post(
            PATH,
            JsonBody.object()
                .text("peer", call.arguments().getFirst())
                .texts("collections", collections));
  }
}
