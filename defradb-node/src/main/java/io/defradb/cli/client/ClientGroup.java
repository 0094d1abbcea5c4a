package io.defradb.cli.client;

import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.cli.command.Group;
import java.util.List;
import java.util.Map;

/**
 * Assembles the CLI command group {@code defradb client}, whose subcommands query and manage a
 * running node over HTTP.
 */
public final class ClientGroup {
  /** The flag that names the caller. */
  public static final Flag IDENTITY =
      Flag.text("identity", "Identity of the caller: a file with a private key, or the key in hex")
          .withShorthand('i');

  private static final String TX = "tx";

  private ClientGroup() {}

  public static Group group() {
    return new Group(
        "client",
        "Query and manage a running DefraDB node",
        List.of(
            IDENTITY,
            Flag.text("output", "Form of results: json or table").withDefault("\"json\""),
            Flag.text(TX, "ID of the transaction to run in")),
        ClientGroup::entries);
  }

  private static List<Entry> entries() {
    return List.of(
        new Group("acp", "Access control of documents and of the node", AcpCommands::entries),
        new Group("api-key", "Create, list and revoke API keys", LoginCommands::apiKeys),
        new Group(
            "backup", "Write all documents to a file, or read them back", BackupCommands::entries),
        new Group("block", "Blocks of the node", BlockCommands::entries),
        CollectionCommands.group(),
        Command.named(
                "dump",
                "Make the node log the content of its store",
                call -> NodeCall.of(call).get("/debug/dump", Map.of()))
            .rejecting(TX),
        new Group(
                "encryption", "Rotate the key that encrypts the store", EncryptionCommands::entries)
            .rejecting(TX),
        ErasureCommands.group(),
        ExportCommand.command().rejecting(TX),
        ImportCommand.command().rejecting(TX),
        new Group("index", "Secondary indexes of a collection", IndexCommands::entries),
        new Group("lens", "Migrations between collection versions", LensCommands::entries),
        new Group("mqtt", "The subscription to an MQTT broker", MqttCommands::entries),
        BlockCommands.nodeIdentity().rejecting(TX),
        new Group("p2p", "The peer-to-peer network of the node", P2pCommands::entries)
            .rejecting(TX),
        purge().rejecting(TX),
        QueryCommand.command(),
        new Group("request", "List and cancel running requests", ActivityCommands::requests)
            .rejecting(TX),
        new Group(
            "retention",
            "Evict documents and cut history to bound the disk space",
            RetentionCommands::entries),
        new Group("role", "Rights to read and write collections", LoginCommands::roles),
        new Group("schema", "Add types, change them, show them", SchemaCommands::entries),
        Command.named(
            "storage", "Show the disk space of each collection", RetentionCommands::storage),
        new Group("tx", "Open, commit and discard transactions", TransactionCommands::entries)
            .rejecting(TX),
        new Group("view", "Views: collections made of queries", ViewCommands::entries));
  }

  private static Command purge() {
    return Command.named(
            "purge",
            "Delete all data of a node in development mode",
            call -> {
              if (!call.isOn("force")) {
                throw new CommandException(
                    "run this command again with --force if you really want to purge all data");
              }
              NodeCall.of(call).send("POST", "/purge", Map.of(), null);
            })
        .with(Flag.on("force", "Confirm the deletion").withShorthand('f'));
  }
}
