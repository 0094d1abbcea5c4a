package io.defradb.cli.client;

import java.io.ByteArrayOutputStream;

/**
 * Joins documents of an input into the JSON array of one request. The documents keep their distance
 * in lines, so that the lines in the node's errors can be found in the input.
 */
final class DocumentBatch {
  private final ByteArrayOutputStream array = new ByteArrayOutputStream();
  private final int firstLine;
  private int line;
  private int count;

  /**
   * Begins an array.
   *
   * @param firstLine the line of the input that is the first line of the array
   */
  DocumentBatch(int firstLine) {
    this.firstLine = firstLine;
    this.line = firstLine;
  }

  /**
   * Adds a document.
   *
   * @param begin the line of the input in which it begins
   */
  void add(byte[] document, int begin) {
    array.write(count++ == 0 ? '[' : ',');
    for (; line < begin; line++) {
      array.write('\n');
    }
    array.writeBytes(document);
    for (byte b : document) {
      line += b == '\n' ? 1 : 0;
    }
  }

  int firstLine() {
    return firstLine;
  }

  int count() {
    return count;
  }

  int bytes() {
    return array.size();
  }

  /** Ends the array, which must have a document. */
  byte[] finish() {
    array.write(']');
    return array.toByteArray();
  }
}
