package io.defradb.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FlagParserTest {
  private static final List<Flag> FLAGS =
      List.of(
          Flag.text("identity", "who asks").withShorthand('i'),
          Flag.on("encrypt", "seal it").withShorthand('e'),
          Flag.list("peers", "who to ask"),
          Flag.list("relay", "may be empty").allowingEmpty(),
          Flag.text("url", "a setting").overridable(),
          Flag.number("tries", "how often"),
          Flag.numbers("pauses", "how long between"),
          Flag.duration("wait", "how long in all"));

  private static FlagParser.Parsed parse(String... given) {
    return FlagParser.parse(FLAGS, List.of(given));
  }

  @Test
  void givenAValueInAnyForm_whenParsed_thenItIsTheFlags() {
    for (String[] form :
        List.of(
            new String[] {"--identity", "abc"},
            new String[] {"--identity=abc"},
            new String[] {"-i", "abc"},
            new String[] {"-iabc"},
            new String[] {"-i=abc"})) {
      assertThat(parse(form).flags()).containsEntry("identity", List.of("abc"));
    }
  }

  @Test
  void givenAFlagInThePlaceOfAValue_whenParsed_thenItIsRejected() {
    assertThatThrownBy(() -> parse("--identity", "--encrypt"))
        .hasMessage("flag needs an argument: --identity is followed by the flag --encrypt");
    assertThatThrownBy(() -> parse("-i", "-e")).hasMessageEndingWith("by the flag -e");
    assertThatThrownBy(() -> parse("-i", "--tries=1")).hasMessageEndingWith("by the flag --tries");
    assertThat(parse("--identity=--encrypt", "--tries", "-1").flags())
        .isEqualTo(Map.of("identity", List.of("--encrypt"), "tries", List.of("-1")));
  }

  @Test
  void givenAnEmptyValueItemOrArgument_whenParsed_thenItIsRejected() {
    assertThatThrownBy(() -> parse("-i", "")).hasMessageContaining("the value is empty");
    for (String word : List.of("-i=", "--identity=", "--encrypt=", "--peers=", "--wait=")) {
      assertThatThrownBy(() -> parse(word)).hasMessageContaining("the value is empty");
    }
    for (String word : List.of("--peers=a,,b", "--peers=a,", "--peers= ", "--relay=,")) {
      assertThatThrownBy(() -> parse(word)).hasMessageEndingWith("an item of the list is empty");
    }
    assertThatThrownBy(() -> parse("a", "--", "")).hasMessageStartingWith("argument 2 is empty");
    assertThat(parse("--relay=").flags()).containsEntry("relay", List.of());
  }

  @Test
  void givenAFlagTwice_whenParsed_thenOnlyASettingDropsItsFirstValue() {
    assertThatThrownBy(() -> parse("-i", "a", "--identity", "b"))
        .hasMessage("--identity is given twice, but takes only one value");
    assertThatThrownBy(() -> parse("-e", "--encrypt=false")).hasMessageContaining("given twice");
    assertThat(parse("-e", "--encrypt=1", "--url=a", "--url=b").flags())
        .isEqualTo(Map.of("encrypt", List.of("true"), "url", List.of("b")));
  }

  @Test
  void givenSwitchesTogether_whenParsed_thenTheLastMayTakeAValue() {
    assertThat(parse("-eiabc").flags())
        .containsEntry("encrypt", List.of("true"))
        .containsEntry("identity", List.of("abc"));
  }

  /** Otherwise {@code purge --force false} would delete everything. */
  @Test
  void givenASwitch_whenFalseFollowsAsAWordOfItsOwn_thenItIsRefused() {
    for (String form : List.of("--encrypt", "-e")) {
      assertThatThrownBy(() -> parse(form, "false"))
          .hasMessage(
              "invalid argument \"false\" for \"-e, --encrypt\" flag: write --encrypt=false");
    }
    assertThat(parse("--encrypt", "a", "false").arguments()).containsExactly("a", "false");
    assertThat(parse("--encrypt=true", "false").arguments()).containsExactly("false");
  }

  @Test
  void givenAListTwice_whenParsed_thenAllValuesInOrder() {
    assertThat(parse("--peers=a,b", "--peers", "c").flags())
        .containsEntry("peers", List.of("a", "b", "c"));
  }

  @Test
  void givenTwoDashes_whenParsed_thenTheRestAreArguments() {
    assertThat(parse("a", "-e", "-", "--", "--identity").arguments())
        .containsExactly("a", "-", "--identity");
  }

  @Test
  void givenWhatIsNotKnown_whenParsed_thenItIsNamed() {
    assertThatThrownBy(() -> parse("--other=1")).hasMessage("unknown flag: --other");
    assertThatThrownBy(() -> parse("-ex")).hasMessage("unknown shorthand flag: 'x' in -ex");
    assertThatThrownBy(() -> parse("--identity")).hasMessage("flag needs an argument: --identity");
    assertThatThrownBy(() -> parse("-i")).hasMessage("flag needs an argument: 'i' in -i");
    assertThatThrownBy(() -> parse("--encrypt=maybe"))
        .hasMessage(
            "invalid argument \"maybe\" for \"-e, --encrypt\" flag: strconv.ParseBool: parsing"
                + " \"maybe\": invalid syntax; give true or false");
  }

  @Test
  void givenAValueOfAnotherKind_whenParsed_thenTheTextIsTheReferences() {
    refuses(
        "--tries=x", "strconv.ParseInt: parsing \"x\": invalid syntax; give an integer of 64 bits");
    refuses(
        "--tries=1.5",
        "strconv.ParseInt: parsing \"1.5\": invalid syntax; give an integer of 64 bits");
    refuses(
        "--pauses=1,y", "strconv.Atoi: parsing \"y\": invalid syntax; give an integer of 64 bits");
    refuses("--wait=x", "time: invalid duration \"x\"; give a duration such as 30s, 5m or 1h30m");
    refuses(
        "--wait=5",
        "time: missing unit in duration \"5\"; give a duration such as 30s, 5m or 1h30m");
    refuses(
        "--wait=5x",
        "time: unknown unit \"x\" in duration \"5x\"; give a duration such as 30s, 5m or 1h30m");
    assertThat(parse("--tries=-3", "--pauses=1,2", "--wait=1h2m3.5s").flags())
        .containsEntry("tries", List.of("-3"))
        .containsEntry("pauses", List.of("1", "2"))
        .containsEntry("wait", List.of("1h2m3.5s"));
  }

  private static void refuses(String word, String reason) {
    String name = word.substring(0, word.indexOf('='));
    String value = word.substring(word.indexOf('=') + 1);
    assertThatThrownBy(() -> parse(word))
        .hasMessage("invalid argument \"" + value + "\" for \"" + name + "\" flag: " + reason);
  }
}
