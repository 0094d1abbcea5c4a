package io.defradb.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.cli.command.Console;
import io.defradb.cli.command.Dispatcher;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs commands of {@code defradb} in this process, with a folder as home and working folder. */
public record InProcessCli(Path folder, Map<String, String> variables) {
  /** The outcome of a command. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Ran(int exit, byte[] out, String err) {
    /** Returns the output of a command that must have succeeded. */
    public JsonNode json() throws IOException {
      return new ObjectMapper().readTree(ok().out);
    }

    public Ran ok() {
      assertThat(exit).as(err).isZero();
      return this;
    }

    /** Returns the message of a command that must have failed. */
    public String error() {
      assertThat(exit).as(err).isEqualTo(1);
      return err;
    }
  }

  public InProcessCli with(String name, String value) {
    Map<String, String> more = new HashMap<>(variables);
    more.put(name, value);
    return new InProcessCli(folder, more);
  }

  /** Runs a command whose words are separated by blanks. */
  public Ran run(String words) {
    return run(new byte[0], words);
  }

  public Ran run(byte[] input, String words) {
    return run(input, List.of(words.split(" ")));
  }

  public Ran run(byte[] input, List<String> words) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var console =
        new Console(
            new ByteArrayInputStream(input),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            with("HOME", folder.toString()).variables,
            folder);
    int exit = new Dispatcher(Main.root()).run(console, words.toArray(String[]::new));
    return new Ran(exit, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
  }
}
