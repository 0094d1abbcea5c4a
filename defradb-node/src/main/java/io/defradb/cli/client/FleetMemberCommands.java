package io.defradb.cli.client;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The CLI commands of {@code defradb fleet} that change, admit and revoke members, and redeem
 * tokens.
 */
final class FleetMemberCommands {
  private FleetMemberCommands() {}

  static Command admit() {
    return Command.named(
            "admit",
            "Admit a device that only a revoked hub has certified",
            call -> {
              String name = call.arguments().getFirst();
              NodeCall.of(call).post("/fleet/admit", JsonBody.object().text("name", name));
              call.console()
                  .out()
                  .println("Admitted " + name + ". It connects at its next attempt.");
            })
        .taking(Arguments.exactly(1, "<name>"));
  }

  static Command change(BooleanSupplier isTerminal) {
    return Command.named(
            "change",
            "Change the role and labels of a device, which keeps its data",
            call -> change(call, isTerminal))
        .taking(Arguments.exactly(1, "<name>"))
        .with(
            Flag.list("label", "Label to set, as name=value"),
            Flag.list("remove-label", "Name of a label to remove"),
            Flag.text("role", "New role, one in fleet.yaml"),
            StrandingCall.WAIT,
            StrandingCall.YES);
  }

  private static void change(Call call, BooleanSupplier isTerminal) throws IOException {
    String name = call.arguments().getFirst();
    if (Stream.of("label", "remove-label", "role").noneMatch(call::isGiven)) {
      throw new CommandException("name a change with --label, --remove-label or --role");
    }

    new StrandingCall(call, isTerminal)
        .postAfterWait(
            "/fleet/change",
            () ->
                JsonBody.object()
                    .text("name", name)
                    .text("role", call.text("role"))
                    .textsIfAny("labels", FleetInviteCommand.labels(call))
                    .texts("removeLabels", call.list("remove-label")));
    call.console().out().println("Changed " + name + ".");
  }

  static Command join() {
    return Command.named(
            "join",
            "Redeem a new token on a running device; - reads standard input",
            call -> {
              String token = call.arguments().getFirst();
              NodeCall.of(call)
                  .post(
                      "/fleet/join",
                      JsonBody.object()
                          .text("token", token.equals("-") ? call.console().readInput() : token));
              call.console().out().println("The token is redeemed.");
            })
        .taking(Arguments.exactly(1, "<token>"));
  }

  static Command revoke(BooleanSupplier isTerminal) {
    return Command.named("revoke", "Exclude a member permanently", call -> revoke(call, isTerminal))
        .taking(Arguments.exactly(1, "<name>"))
        .with(
            Flag.on("keep-commits", "Still accept its commits when other members deliver them"),
            StrandingCall.WAIT,
            StrandingCall.YES);
  }

  private static void revoke(Call call, BooleanSupplier isTerminal) throws IOException {
    String name = call.arguments().getFirst();
    new StrandingCall(call, isTerminal)
        .postAfterWait(
            "/fleet/revoke",
            () ->
                JsonBody.object()
                    .text("name", name)
                    .flag("keepCommits", call.isOn("keep-commits")));
    call.console().out().println("Revoked " + name + ".");
  }
}
