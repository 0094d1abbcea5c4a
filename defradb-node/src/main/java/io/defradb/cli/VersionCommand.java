package io.defradb.cli;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import java.util.Locale;

/**
 * The CLI command {@code defradb version}, which prints the program's release, git commit and Java
 * version as text or JSON. The text formats go to standard error, as in the Go implementation of
 * DefraDB.
 */
final class VersionCommand {
  private VersionCommand() {}

  static Command command() {
    return Command.named("version", "Show versions", VersionCommand::run)
        .with(
            Flag.text("format", "text or json").withShorthand('f').withDefault("\"text\""),
            Flag.on("full", "All versions"));
  }

  private static void run(Call call) {
    BuildInfo build = BuildInfo.read();
    String java = System.getProperty("java.version", "");
    String format = call.text("format").orElse("text").toLowerCase(Locale.ROOT);
    if (!format.equals("text") && !format.equals("json")) {
      throw new CommandException("--format must be text or json");
    }
    if (format.equals("json")) {
      call.console().out().print(json(build, java));
      return;
    }
    String first = "defradb " + build.release();
    if (!build.commit().isEmpty()) {
      first += " (" + build.commit() + " " + build.date() + ")";
    }
    call.console()
        .out()
        .println(
            call.isOn("full")
                ? first
                    + "\n"
                    + "* HTTP API: v0\n"
                    + "* P2P multicodec: /defra/0.0.1\n"
                    + "* DocID versions: 1\n"
                    + "* Java: "
                    + java
                : first + " on Java " + java);
  }

  /** The member {@code go} is for programs that were written for the Go node. */
  private static String json(BuildInfo build, String java) {
    return String.format(
        "{%n  \"release\": \"%s\",%n  \"commit\": \"%s\",%n  \"commitDate\": \"%s\",%n"
            + "  \"go\": \"java %s\",%n  \"java\": \"%s\",%n  \"httpAPI\": \"v0\",%n"
            + "  \"docIDVersions\": \"1\",%n  \"netProtocol\": \"/defra/0.0.1\"%n}%n",
        build.release(), build.commit(), build.date(), Runtime.version().feature(), java);
  }
}
