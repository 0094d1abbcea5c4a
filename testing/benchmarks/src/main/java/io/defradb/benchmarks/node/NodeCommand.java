package io.defradb.benchmarks.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * A command-line template with which a benchmark launches a database node as a child process,
 * filling in its data directory and ports.
 *
 * @param words in which {@code {rootdir}}, {@code {port}} and {@code {p2p}} are replaced
 * @param rootdir created if missing; the node's output goes to a file beside it
 * @param port of HTTP; the next port is for peers
 */
public record NodeCommand(String words, Path rootdir, int port) {

  /** Starts the process without waiting for a response. Keys are stored with their own password. */
  public Process start() throws IOException {
    Files.createDirectories(rootdir);
    List<String> command =
        Arrays.stream(words.trim().split("\\s+"))
            .map(word -> word.replace("{rootdir}", rootdir.toString()))
            .map(word -> word.replace("{port}", Integer.toString(port)))
            .map(word -> word.replace("{p2p}", Integer.toString(port + 1)))
            .toList();
    var builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
            .redirectInput(Path.of("/dev/null").toFile());
    builder.environment().put("DEFRA_KEYRING_SECRET", "benchmark");
    return builder.start();
  }

  /** Returns the log file, which explains a failed start. */
  public Path log() {
    return rootdir.resolveSibling(rootdir.getFileName() + ".log");
  }
}
