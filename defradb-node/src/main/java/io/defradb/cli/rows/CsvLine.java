package io.defradb.cli.rows;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.Reader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * A record of a CSV file as it is written, before its cells have a meaning.
 *
 * @param number the line in which it begins, from 1
 * @param quoted the indexes of the cells that are in quotes
 */
record CsvLine(long number, List<String> cells, BitSet quoted) {
  private static final int CELLS_MAX = 16_384;

  /**
   * Returns a parser.
   *
   * @param linesBefore lines of the file that the reader has passed
   */
  static CsvReader<CsvLine> parser(Reader text, char delimiter, char quote, long linesBefore) {
    return CsvReader.builder()
        .fieldSeparator(delimiter)
        .quoteCharacter(quote)
        .skipEmptyLines(false)
        .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
        .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
        .allowUnclosedQuote(false)
        .trimWhitespacesAroundQuotes(true)
        .maxBufferSize(Integer.MAX_VALUE) // InputText limits the length of a row
        .build(new Collector(linesBefore), text);
  }

  /** Returns whether a cell has blanks at an end, and no quotes. */
  boolean isPadded(int index) {
    return !quoted.get(index) && cells.get(index).strip().length() < cells.get(index).length();
  }

  /** Returns the number of cells that are not blank. */
  int filled() {
    return (int) cells.stream().filter(cell -> !cell.isBlank()).count();
  }

  /** Returns the number of cells up to the last that is not blank. */
  int width() {
    int width = cells.size();
    while (width > 0 && cells.get(width - 1).isBlank()) {
      width--;
    }
    return width;
  }

  private static final class Collector extends AbstractBaseCsvCallbackHandler<CsvLine> {
    private final long linesBefore;
    private List<String> cells = new ArrayList<>();
    private BitSet quoted = new BitSet();

    Collector(long linesBefore) {
      this.linesBefore = linesBefore;
    }

    @Override
    protected void handleBegin(long line) {
      cells = new ArrayList<>();
      quoted = new BitSet();
    }

    @Override
    protected void handleField(int index, char[] chars, int offset, int length, boolean isQuoted) {
      if (index == CELLS_MAX) {
        throw new CsvParseException("a row has more than " + CELLS_MAX + " cells");
      }
      cells.add(new String(chars, offset, length));
      quoted.set(index, isQuoted);
    }

    @Override
    protected CsvLine buildRecord() {
      return new CsvLine(linesBefore + getStartingLineNumber(), cells, quoted);
    }
  }
}
