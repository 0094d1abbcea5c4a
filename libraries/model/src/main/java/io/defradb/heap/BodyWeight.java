package io.defradb.heap;

/**
 * Estimates, while the bytes of a JSON request body arrive, how much heap memory is needed to
 * process it. The figures were measured with bodies that consist of one kind of value. Not
 * thread-safe.
 */
public final class BodyWeight {
  /**
   * Number of simultaneous copies of one long text during a write: parsed, encoded, hashed and
   * encrypted.
   */
  static final int LONGEST_TEXT_FACTOR = 9;

  /**
   * Number of copies of all texts in one document, whose commit is encoded and encrypted as a
   * whole.
   */
  private static final int DOCUMENT_FACTOR = 7;

  /** Number of copies of any text in addition to the body. */
  private static final int TEXT_FACTOR = 2;

  private static final int TEXT_BYTES = 64;
  private static final int OBJECT_BYTES = 250;
  private static final int ARRAY_BYTES = 150;
  private static final int MEMBER_BYTES = 100;
  private static final int ELEMENT_BYTES = 72;

  private final LargestDocumentTracker documents = new LargestDocumentTracker();
  private boolean isText;
  private boolean isEscaped;
  private int depth;
  private long textBytes;
  private long longestText;
  private long bytes;
  private long elementBegan;
  private long heaviestElement;

  /** Adds the next {@code count} bytes of the body. */
  public void add(byte[] body, int offset, int count) {
    int end = offset + count;
    for (int at = offset; at < end; ) {
      at = isText ? addText(body, at, end) : addOthers(body, at, end);
    }
  }

  /** Adds bytes of a text up to its next quote or backslash, and returns the position after. */
  private int addText(byte[] body, int from, int end) {
    int at = from;
    if (!isEscaped) {
      while (at < end && body[at] != '"' && body[at] != '\\') {
        at++;
      }
      textBytes += at - from;
    }
    if (at < end) {
      inText(body[at++]);
    }
    return at;
  }

  /** Adds a number, if there is one, and the byte after it. Returns the position after that. */
  private int addOthers(byte[] body, int from, int end) {
    int at = from;
    while (at < end && body[at] >= '-' && body[at] <= '9') { // digits, sign and decimal point
      at++;
    }
    if (at < end) {
      outsideText(body[at++]);
    }
    return at;
  }

  private void inText(byte b) {
    if (isEscaped) {
      isEscaped = false;
    } else if (b == '\\') {
      isEscaped = true;
    } else if (b == '"') {
      isText = false;
      bytes += TEXT_BYTES + TEXT_FACTOR * textBytes;
      longestText = Math.max(longestText, textBytes);
      documents.add(textBytes);
      return;
    }
    textBytes++;
  }

  private void outsideText(byte b) {
    switch (b) {
      case '"' -> {
        isText = true;
        textBytes = 0;
      }
      case '{' -> {
        depth++;
        documents.open(false);
        bytes += OBJECT_BYTES;
      }
      case '[' -> {
        depth++;
        documents.open(true);
        bytes += ARRAY_BYTES;
      }
      case ':' -> bytes += MEMBER_BYTES;
      case ',' -> {
        bytes += ELEMENT_BYTES;
        endElement();
      }
      case '}', ']' -> {
        depth--;
        documents.close();
        endElement();
      }
      default -> {}
    }
  }

  private void endElement() {
    if (depth <= 1) {
      heaviestElement = Math.max(heaviestElement, bytes - elementBegan);
      elementBegan = bytes;
    }
  }

  /** Returns the bytes needed to process the whole body at once. */
  public long whole() {
    return withCopies(isText ? bytes + TEXT_FACTOR * textBytes : bytes);
  }

  /**
   * Returns the bytes needed for the largest element of an array whose elements are processed one
   * at a time.
   */
  public long element() {
    return withCopies(heaviestElement);
  }

  private long withCopies(long others) {
    long longest = Math.max(longestText, isText ? textBytes : 0);
    return others
        + (DOCUMENT_FACTOR - 1 - TEXT_FACTOR) * Math.max(documents.heaviest(), longest)
        + (LONGEST_TEXT_FACTOR - DOCUMENT_FACTOR) * longest; // the body is one copy
  }
}
