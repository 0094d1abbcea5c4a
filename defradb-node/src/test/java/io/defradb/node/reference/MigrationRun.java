package io.defradb.node.reference;

import io.defradb.cli.command.Console;
import io.defradb.cli.command.Dispatcher;
import io.defradb.cli.command.Group;
import io.defradb.cli.migrate.MigrateCommand;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Output and exit code of {@code defradb migrate}. */
record MigrationRun(int exit, String out, String err) {

  /** Runs the command in this process. The addresses are those of HTTP APIs. */
  static MigrationRun of(String from, String to, String... flags) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var console =
        new Console(
            new ByteArrayInputStream(new byte[0]),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            Map.of("DEFRA_API_ADDRESS", to),
            Path.of(""));
    var root = new Group("defradb", "", List.of(), () -> List.of(MigrateCommand.command()));
    List<String> words = new ArrayList<>(List.of("migrate", "--from", from));
    words.addAll(List.of(flags));
    int exit = new Dispatcher(root).run(console, words.toArray(String[]::new));
    return new MigrationRun(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
