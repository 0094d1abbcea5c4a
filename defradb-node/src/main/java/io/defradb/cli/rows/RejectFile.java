package io.defradb.cli.rows;

import io.defradb.cli.command.CommandException;
import io.defradb.error.FileReason;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Writes rejected rows with their reasons, in a form that can be corrected and imported. */
public final class RejectFile implements Closeable {
  private static final int SHOWN_MAX = 5;

  private final Path path;
  private final RowSource source;
  private final Notes notes;
  private @Nullable Writer out;
  private long count;

  private RejectFile(Path path, RowSource source, Notes notes) {
    this.path = path;
    this.source = source;
    this.notes = notes;
  }

  /** Replaces a file now, so that it never has the rows of an earlier import. */
  public static RejectFile at(Path path, RowSource source, Notes notes) {
    var file = new RejectFile(path, source, notes);
    file.write("");
    return file;
  }

  /** Chooses a free name in a folder. The file is created for the first rejected row. */
  public static RejectFile in(Path folder, String collection, RowSource source, Notes notes) {
    Path path = folder.resolve(collection + ".rejects." + source.extension());
    for (int number = 2; Files.exists(path); number++) {
      path = folder.resolve(collection + ".rejects-" + number + "." + source.extension());
    }
    return new RejectFile(path, source, notes);
  }

  /** Writes a row, and prints the first few reasons. */
  public void add(Row row, String reason) {
    String placed = row.place() + ": " + reason;
    if (++count <= SHOWN_MAX) {
      notes.print("Rejected " + placed);
    }
    write(row.withReason().apply(placed));
  }

  private void write(String text) {
    try {
      if (out == null) {
        out = Files.newBufferedWriter(path);
        out.write(source.rejectsHeader());
      }
      out.write(text);
      out.flush();
    } catch (IOException e) {
      throw new CommandException(
          "write " + path + ": " + FileReason.of(e) + "; --rejects names another file", e);
    }
  }

  public long count() {
    return count;
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    if (out != null) {
      out.close();
    }
  }
}
