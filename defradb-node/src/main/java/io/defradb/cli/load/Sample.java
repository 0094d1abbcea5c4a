package io.defradb.cli.load;

import io.defradb.cli.rows.Notes;

/** A value of a file and its line, as evidence in a message. */
record Sample(long line, String text) {
  @Override
  public String toString() {
    return Notes.excerpt(text) + " in line " + line;
  }
}
