package io.defradb.cli.training;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.io.file.PathUtils;

/**
 * The program behind {@code bin/defradb --prepare}, which creates the AOT caches that make {@code
 * defradb} start faster. It creates one for nodes and one for other commands.
 */
public final class TrainingCommand {
  private static final String USAGE =
      """
      usage: TrainingCommand PROGRAM TARGET [REQUESTS]
        PROGRAM   bin/defradb
        TARGET    folder for the archives
        REQUESTS  number of requests that the recorded node serves (default 500); methods that
                  they use often are compiled earlier
      """;

  private static final int REQUESTS = 500;

  private TrainingCommand() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    String clientsNode = System.getProperty(ClientWorkload.NODE);
    if (clientsNode != null) { // a training has started this process to record it
      ClientWorkload.run(clientsNode);
      return;
    }
    if (arguments.length < 2 || arguments.length > 3) {
      System.err.print(USAGE);
      System.exit(2);
    }
    int requests = arguments.length == 3 ? Integer.parseInt(arguments[2]) : REQUESTS;
    Path target = Path.of(arguments[1]);
    if (Training.hasArchives(target)) {
      return;
    }
    if (!Files.isWritable(target)) {
      System.err.println(
          "Error: you may not write to " + target + ": run this as the user who installed DefraDB");
      System.exit(1);
    }
    Path work = Files.createTempDirectory("defradb-training");
    try {
      store(new Training(Path.of(arguments[0]), work, requests).run(), target);
      makeReadable(target.resolve("native"));
    } finally {
      PathUtils.deleteDirectory(work);
    }
  }

  /**
   * Copies archives whole before they get their names, so that a node that starts meanwhile never
   * reads a part of one. A full disk leaves no parts behind.
   */
  private static void store(List<Path> archives, Path folder) throws IOException {
    Path copies = Files.createTempDirectory(folder, "archives");
    try {
      for (Path archive : archives) {
        try (InputStream content = Files.newInputStream(archive)) {
          // A copy of a stream has the rights of new files, and not those of a node's.
          Files.copy(content, copies.resolve(archive.getFileName()));
        }
      }
      for (Path archive : archives) {
        Path name = archive.getFileName();
        Path target = folder.resolve(name);
        Files.move(copies.resolve(name), target, StandardCopyOption.REPLACE_EXISTING);
      }
    } finally {
      PathUtils.deleteDirectory(copies);
    }
  }

  /** Opens the libraries that the recorded node unpacked to other users of the program. */
  private static void makeReadable(Path natives) throws IOException {
    if (Files.isDirectory(natives)) {
      try (Stream<Path> files = Files.walk(natives)) {
        for (Path file : files.toList()) {
          if (!file.toFile().setReadable(true, false)
              || !file.toFile().setExecutable(true, false)) {
            throw new IOException("cannot make readable for others: " + file);
          }
        }
      }
    }
  }
}
