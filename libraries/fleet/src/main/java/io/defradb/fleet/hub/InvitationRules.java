package io.defradb.fleet.hub;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.Invitation;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetState;
import io.defradb.text.ControlCharacters;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks the request for an invitation against the fleet's description. */
public final class InvitationRules {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
  private static final int LABELS_MAX = 16;
  private static final int VALUE_LENGTH_MAX = 128;
  private static final Duration LIFETIME_MAX = Duration.ofDays(3660);

  private InvitationRules() {}

  /** Throws {@code INVALID_ARGUMENT} unless a member could join and work with the invitation. */
  static void check(Invitation.Request request, String role, FleetState state) {
    require(
        request.uses() >= 1 && request.uses() <= Registry.MEMBERS_MAX,
        "an invitation must have from 1 to " + Registry.MEMBERS_MAX + " uses");
    require(
        request.lifetime().getSeconds() >= 1 && request.lifetime().compareTo(LIFETIME_MAX) <= 0,
        "an invitation must be valid for at least a second and at most ten years");
    require(
        request.name().isEmpty() || NAME.matcher(request.name()).matches(),
        "a name must have at most 64 letters, digits, dots, dashes and underscores");
    require(
        request.name().isEmpty() || request.uses() == 1,
        "an invitation with a name can be used only once");
    require(
        request.formerFleet().matches("([0-9a-f]{32})?"),
        "the former fleet must be the ID that `defradb fleet status --json` shows on its devices");
    require(
        request.formerFleet().isEmpty() || !role.equals(Hub.ROLE),
        "only devices can come from another fleet");
    checkLabels(request.labels());
    Description description = state.description().orElseThrow();
    if (role.equals(Hub.ROLE)) {
      require(
          state.describedHub(request.name()).isPresent(),
          "a hub needs one of the names that the description lists: "
              + description.hubs().stream().map(Hub::name).collect(Collectors.joining(", ")));
      require(request.labels().isEmpty(), "a hub has no labels; the description names its group");
      return;
    }
    List<String> problems = deviceProblems(request.name(), role, request.labels(), state);
    require(
        problems.isEmpty(),
        String.join(" ", problems) + " Give the invitation its labels by --label NAME=VALUE.");
  }

  /** Throws {@code INVALID_ARGUMENT} unless a device could work with its name, role and labels. */
  static void check(Member device, FleetState state) {
    checkLabels(device.labels());

    require(!device.role().equals(Hub.ROLE), "a device cannot become a hub");
    List<String> problems = deviceProblems(device.name(), device.role(), device.labels(), state);
    require(problems.isEmpty(), String.join(" ", problems));
  }

  private static List<String> deviceProblems(
      String name, String role, Map<String, String> labels, FleetState state) {
    Description description = state.description().orElseThrow();
    require(
        description.roles().contains(role),
        "the description has no such role; it has " + new TreeSet<>(description.roles()));
    require(state.describedHub(name).isEmpty(), "the description gives this name to a hub");
    return description.problems(role, labels);
  }

  private static void checkLabels(Map<String, String> labels) {
    require(labels.size() <= LABELS_MAX, "a member can have at most " + LABELS_MAX + " labels");
    labels.forEach((name, value) -> {
      require(
          NAME.matcher(name).matches(),
          "a label's name must have at most 64 letters, digits, dots, dashes and underscores");
      require(
          !value.isEmpty()
              && value.length() <= VALUE_LENGTH_MAX
              && value.codePoints().noneMatch(ControlCharacters::contains),
          "the label " + name + " must have 1 to 128 characters, and no control character");
    });
  }

  private static void require(boolean isValid, String text) {
    if (!isValid) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, text);
    }
  }

  /** Returns whether the name, role and labels of a member are within the limits. */
  public static boolean isWellFormed(Member member) {
    return NAME.matcher(member.name()).matches()
        && NAME.matcher(member.role()).matches()
        && member.labels().size() <= LABELS_MAX
        && member.labels().entrySet().stream()
            .allMatch(it ->
                NAME.matcher(it.getKey()).matches() && it.getValue().length() <= VALUE_LENGTH_MAX);
  }
}
