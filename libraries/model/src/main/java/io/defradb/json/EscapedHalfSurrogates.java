package io.defradb.json;

import com.fasterxml.jackson.core.JsonParser;
import io.defradb.text.HalfSurrogates;

/**
 * Wraps a Jackson parser to replace unpaired UTF-16 surrogates in JSON input with escape sequences,
 * so that the text can be stored as UTF-8 without loss. See {@link HalfSurrogates}.
 */
public final class EscapedHalfSurrogates extends StringFilterParser {
  public EscapedHalfSurrogates(JsonParser parser) {
    super(parser);
  }

  @Override
  String filter(String text) {
    return HalfSurrogates.escape(text);
  }
}
