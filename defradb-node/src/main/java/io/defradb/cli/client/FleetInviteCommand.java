package io.defradb.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Flag;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The CLI command {@code defradb fleet invite}, which prints a token and nothing else. */
final class FleetInviteCommand {
  private static final String LIFETIME = "24h";
  private static final Pattern DURATION =
      Pattern.compile("(?:(\\d{1,9})d)?(?:(\\d{1,9})h)?(?:(\\d{1,9})m)?(?:(\\d{1,9})s)?");
  private static final long[] UNIT_SECONDS = {86_400, 3_600, 60, 1};

  private FleetInviteCommand() {}

  static Command command(BooleanSupplier isTerminal) {
    return Command.named(
            "invite", "Print a token for start --join", call -> invite(call, isTerminal))
        .with(
            Flag.text("expires", "How long the token is valid, such as 30m or 7d")
                .withDefault(LIFETIME),
            Flag.text("from-fleet", "ID of another fleet whose devices may join with their data"),
            Flag.list("label", "Label of the members, as name=value"),
            Flag.text("name", "Name of the single member; for a hub, its name in fleet.yaml"),
            Flag.text("role", "Role of the members: hub, or one in fleet.yaml")
                .withDefault("device"),
            Flag.number("uses", "How many members can join").withDefault("1"),
            StrandingCall.YES);
  }

  private static void invite(Call call, BooleanSupplier isTerminal) throws IOException {

    Supplier<JsonBody> request =
        () ->
            JsonBody.object()
                .text("name", call.text("name"))
                .text("role", call.text("role"))
                .text("fromFleet", call.text("from-fleet"))
                .textsIfAny("labels", labels(call))
                .json("uses", Long.toString(Long.parseLong(call.text("uses").orElse("1"))))
                .json(
                    "lifetimeSeconds",
                    Long.toString(seconds("expires", call.text("expires").orElse(LIFETIME))));
    JsonNode invitation = new StrandingCall(call, isTerminal).post("/fleet/invite", request);
    call.console().out().println(invitation.path("token").asText());
    call.console().out().flush();
    int uses = invitation.path("uses").asInt();
    call.console()
        .err()
        .printf(
            Locale.ROOT,
            "This secret token admits %s with the role %s until %s: defradb start --join TOKEN%n",
            uses == 1 ? "one member" : uses + " members",
            invitation.path("role").asText(),
            invitation.path("expiry").asText());
  }

  /** Returns the values of the flag {@code --label}. */
  static Map<String, String> labels(Call call) {
    Map<String, String> labels = new LinkedHashMap<>();
    for (String label : call.list("label")) {
      String[] parts = label.split("=", 2);
      if (parts.length < 2 || parts[0].isEmpty() || parts[1].isEmpty()) {
        throw new CommandException("--label must be name=value, such as site=north: " + label);
      }
      if (labels.put(parts[0], parts[1]) != null) {
        throw new CommandException("--label names " + parts[0] + " twice");
      }
    }
    return labels;
  }

  /** Parses the value of a flag that is a time such as {@code 1d12h}. */
  static long seconds(String flag, String duration) {
    Matcher parts = DURATION.matcher(duration);
    long seconds = 0;
    if (parts.matches()) {
      for (int unit = 0; unit < UNIT_SECONDS.length; unit++) {
        String count = parts.group(unit + 1);
        seconds += count == null ? 0 : Long.parseLong(count) * UNIT_SECONDS[unit];
      }
    }
    if (seconds == 0) {
      throw new CommandException(
          "--" + flag + " must be a time such as 30m, 24h or 7d: " + duration);
    }
    return seconds;
  }
}
