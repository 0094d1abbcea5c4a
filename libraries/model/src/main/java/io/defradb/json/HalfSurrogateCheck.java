package io.defradb.json;

import com.fasterxml.jackson.core.JsonParser;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.HalfSurrogates;

/**
 * Wraps a Jackson parser to reject strings with unpaired UTF-16 surrogates, which UTF-8 cannot
 * store. The error is an INVALID_VALUE with the path of the string.
 */
public final class HalfSurrogateCheck extends StringFilterParser {
  public HalfSurrogateCheck(JsonParser parser) {
    super(parser);
  }

  @Override
  String filter(String text) {
    if (HalfSurrogates.occurIn(text)) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          HalfSurrogates.REJECTION,
          "Path",
          HalfSurrogates.escape(delegate.getParsingContext().pathAsPointer().toString()));
    }
    return text;
  }
}
