package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.Entry;
import io.defradb.cli.command.Flag;
import io.defradb.cli.command.Group;
import io.defradb.cli.command.Terminal;
import java.util.List;

/** Assembles the CLI command group {@code defradb fleet}, which operates a fleet through a hub. */
public final class FleetGroup {
  private FleetGroup() {}

  /** Returns the group. */
  public static Group group() {
    return new Group(
        "fleet",
        "Create, change and watch a fleet, at its hub",
        List.of(ClientGroup.IDENTITY),
        FleetGroup::entries);
  }

  private static List<Entry> entries() {
    return List.of(
        FleetApplyCommand.command(Terminal::isAttached),
        FleetInviteCommand.command(),
        new Group(
            "key", "The fleet's private key, which signs its hubs", FleetKeyCommands::entries),
        Command.named("revoke", "Exclude a member permanently", FleetGroup::revoke)
            .taking(Arguments.exactly(1, "<name>"))
            .with(
                Flag.on(
                    "keep-commits", "Still accept its commits when other members deliver them")),
        FleetStatusCommand.command());
  }

  private static void revoke(Call call) {
    String name = call.arguments().get(0);
    NodeCall.of(call)
        .post(
            "/fleet/revoke",
            JsonBody.object().text("name", name).flag("keepCommits", call.isOn("keep-commits")));
    call.console().out().println("Revoked " + name + ".");
  }
}
