package io.defradb.cli.rows;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows of a file, which can be read several times. */
public interface RowSource {
  /** Receives rows. */
  @FunctionalInterface
  interface Visitor {
    void visit(Row row) throws IOException, InterruptedException;
  }

  /** Passes all rows to a visitor, in order. Throws if the file as a whole is malformed. */
  void read(Visitor visitor) throws IOException, InterruptedException;

  /** Returns the columns that the file announces before its first row. */
  List<String> columns();

  /** Returns whether the format implies that {@code 1.234} has a decimal point. */
  boolean impliesDecimalPoint();

  /** Returns the text with which a file of rejected rows begins. */
  String rejectsHeader();

  /** Returns the extension for a file of rejected rows, such as {@code csv}. */
  String extension();

  /** Returns the unnamed first column in which pandas and R number rows; {@code null} = none. */
  default @Nullable String indexColumn() {
    return null;
  }

  /** Returns whether the format is one in which MongoDB exports documents. */
  default boolean canBeMongo() {
    return false;
  }

  /** Returns whether the user has said that the file comes from MongoDB. */
  default boolean isMongo() {
    return false;
  }
}
