package io.defradb.cli.migrate;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import io.defradb.cli.config.Settings;
import io.defradb.client.oneshot.OneShotClient;
import io.defradb.identity.Identity;
import java.io.IOException;

/**
 * The CLI command {@code defradb migrate}, which copies the collections and documents of a running
 * node ({@code --from}) to another node ({@code --url}).
 */
public final class MigrateCommand {
  private MigrateCommand() {}

  public static Command command() {
    return Command.named(
            "migrate",
            "Move all data of a running DefraDB v0.19.0 node into the node at --url",
            MigrateCommand::run)
        .with(
            Flag.text("from", "Address of the old node's HTTP API"),
            Flag.text(
                    "identity",
                    "Owner of the protected documents: a file with a private key, or the key in"
                        + " hex")
                .withShorthand('i'),
            Flag.on(
                "partial",
                "Succeed although steps are left, such as the documents of other owners"),
            Flag.list("policy", "Files with the policies of protected collections"),
            Flag.text("reader", "The relation that lets others read a protected document")
                .withDefault("reader"))
        .requiring("from");
  }

  private static void run(Call call) throws IOException {
    Settings settings = Settings.of(call);
    Identity identity = settings.identity().orElse(null);

    var source =
        new NodeApi(
            OneShotClient.parse(call.text("from").orElseThrow()),
            identity,
            settings.givenCertificates());
    var target =
        new NodeApi(
            OneShotClient.parse(settings.nodeAddress()), identity, settings.trustedCertificates());
    var policies =
        new PolicyFiles(call.list("policy").stream().map(call.console()::readFile).toList());
    Findings findings =
        new Migration(
                source,
                target,
                policies,
                call.text("reader").orElse("reader"),
                new Progress(call.console().err()))
            .run();
    findings.print(call.console().out());
    if (!findings.isAllEqual()) {
      throw new CommandException("not everything is equal on the new node");
    }
    if (findings.hasSteps() && !call.isOn("partial")) {
      throw new CommandException(
          "the steps above are left to you; with --partial, they are no error");
    }
  }
}
