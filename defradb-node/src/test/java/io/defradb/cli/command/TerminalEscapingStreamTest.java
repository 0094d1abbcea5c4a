package io.defradb.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TerminalEscapingStreamTest {
  private static final String TEXT = "é\u001b[31m\u007f\u009b\u202e\u2066 😀\t{}\r\n\rx\n";
  private static final String SHOWN = "é\\u001b[31m\\u007f\\u009b\\u202e\\u2066 😀\t{}\r\n\\rx\n";

  private final ByteArrayOutputStream written = new ByteArrayOutputStream();

  @Test
  void givenControlCharacters_whenWritten_thenTheyAreShownAsEscapes() throws IOException {
    new TerminalEscapingStream(written, StandardCharsets.UTF_8)
        .write(TEXT.getBytes(StandardCharsets.UTF_8));
    assertThat(written.toString(StandardCharsets.UTF_8)).isEqualTo(SHOWN);
  }

  @Test
  void givenCharactersThatComeInParts_whenWritten_thenTheyAreWhole() throws IOException {
    var stream = new TerminalEscapingStream(written, StandardCharsets.UTF_8);
    for (byte octet : "é\u009b\u202e😀\n".getBytes(StandardCharsets.UTF_8)) {
      stream.write(octet);
      stream.flush();
    }
    assertThat(written.toString(StandardCharsets.UTF_8)).isEqualTo("é\\u009b\\u202e😀\n");
  }

  /** Windows' terminals show text in an old encoding, unless the user chose UTF-8. */
  @Test
  void givenATerminalWithACodePage_whenWritten_thenItShowsTheCharactersThatItHas()
      throws IOException {
    Charset german = Charset.forName("IBM850");
    new TerminalEscapingStream(written, german)
        .write("Müller 😀\n".getBytes(StandardCharsets.UTF_8));
    assertThat(written.toString(german)).isEqualTo("Müller ?\n");
  }

  /** On a terminal results are for people; a program receives them as the node wrote them. */
  @Test
  void givenAResultWithControlCharacters_whenPrinted_thenOnlyATerminalShowsEscapes() {
    assertThat(printed(true)).isEqualTo(SHOWN);
    assertThat(printed(false)).isEqualTo(TEXT);
  }

  private String printed(boolean isTerminal) {
    written.reset();
    PrintStream out = Console.results(written, isTerminal);
    out.print(TEXT);
    out.flush();
    return written.toString(StandardCharsets.UTF_8);
  }

  @Test
  void givenAnErrorWithUsersText_whenPrinted_thenItIsShownAsEscapes() {
    Command failing =
        Command.named(
            "fail",
            "",
            call -> {
              throw new CommandException("no collection \u001b]0;title\u0007\nRun it again");
            });
    PrintStream err = Console.messages(written);
    var console = new Console(InputStream.nullInputStream(), err, err, Map.of(), Path.of(""));
    new Dispatcher(new Group("defradb", "", () -> List.of(failing))).run(console, "fail");
    assertThat(written.toString(StandardCharsets.UTF_8))
        .isEqualTo("Error: no collection \\u001b]0;title\\u0007\nRun it again\n");
  }
}
