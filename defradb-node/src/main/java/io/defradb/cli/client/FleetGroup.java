package io.defradb.cli.client;

import io.defradb.cli.command.Entry;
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
        FleetMemberCommands.admit(),
        AcknowledgeCommands.ofMember(Terminal::isAttached),
        FleetApplyCommand.command(Terminal::isAttached),
        FleetMemberCommands.change(Terminal::isAttached),
        FleetCheckCommand.command(),
        FleetInviteCommand.command(Terminal::isAttached),
        FleetMemberCommands.join(),
        new Group(
            "key", "The fleet's private key, which signs its hubs", FleetKeyCommands::entries),
        FleetMemberCommands.revoke(Terminal::isAttached),
        FleetStatusCommand.command());
  }
}
