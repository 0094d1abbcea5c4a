package io.defradb.cli.command;

import java.util.ArrayList;
import java.util.List;

/**
 * The definition of a CLI command: its name, help summary, flags, accepted arguments and the action
 * that it runs.
 *
 * @param required names of mandatory flags
 */
public record Command(
    String name,
    String summary,
    List<Flag> flags,
    Arguments arguments,
    List<String> required,
    Action action)
    implements Entry {

  /** The action of a command. An exception is printed, and the exit code is 1. */
  @FunctionalInterface
  public interface Action {
    void run(Call call) throws Exception;
  }

  /** Defines a command without flags and arguments. */
  public static Command named(String name, String summary, Action action) {
    return new Command(name, summary, List.of(), Arguments.none(), List.of(), action);
  }

  public Command with(Flag... added) {
    List<Flag> all = new ArrayList<>(flags);
    all.addAll(List.of(added));
    return new Command(name, summary, all, arguments, required, action);
  }

  public Command taking(Arguments wanted) {
    return new Command(name, summary, flags, wanted, required, action);
  }

  /** Makes flags mandatory. Missing ones are reported in alphabetical order. */
  public Command requiring(String... names) {
    return new Command(name, summary, flags, arguments, List.of(names), action);
  }

  @Override
  public Command rejecting(String... inherited) {
    return new Command(
        name,
        summary,
        flags,
        arguments,
        required,
        call -> {
          call.requireAbsent("`" + String.join(" ", call.words()) + "`", inherited);
          action.run(call);
        });
  }
}
