package io.defradb.query.operator;

/** The reasons why an operator does not read a range of an index that its plan offers. */
enum SkippedRange {
  FEW_DOCUMENTS("an equality finds few documents"),
  NOT_SORTED("its sorted entries are not available, as in a small collection or during a build"),
  SLOWER("it is estimated to be slower");

  private final String text;

  SkippedRange(String text) {
    this.text = text;
  }

  String text() {
    return text;
  }
}
