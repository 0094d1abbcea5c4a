package io.defradb.benchmarks.node;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Parses the {@code --name value} options of a benchmark's command line, with default values. */
public final class CommandOptions {
  /** The command of a node built in this checkout, see {@link NodeCommand}. */
  static final String BUILT_NODE =
      "bin/defradb start --rootdir {rootdir} --url 127.0.0.1:{port}"
          + " --p2paddr /ip4/127.0.0.1/tcp/{p2p}";

  private final Map<String, String> values;

  private CommandOptions(Map<String, String> values) {
    this.values = values;
  }

  /**
   * Reads a command line.
   *
   * @param defaults the values of all known options
   * @throws IllegalArgumentException if an option is unknown or has no value
   */
  public static CommandOptions parse(String[] arguments, Map<String, String> defaults) {
    Map<String, String> values = new HashMap<>(defaults);
    for (int i = 0; i < arguments.length; i += 2) {
      if (!values.containsKey(arguments[i]) || i + 1 == arguments.length) {
        throw new IllegalArgumentException("unknown or without a value: " + arguments[i]);
      }
      values.put(arguments[i], arguments[i + 1]);
    }
    return new CommandOptions(values);
  }

  public String text(String name) {
    return Objects.requireNonNull(values.get(name));
  }

  public int integer(String name) {
    return Integer.parseInt(text(name));
  }

  long number(String name) {
    return Long.parseLong(text(name));
  }
}
