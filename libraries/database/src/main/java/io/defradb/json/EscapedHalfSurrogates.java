package io.defradb.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import io.defradb.text.HalfSurrogates;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a Jackson parser to replace unpaired UTF-16 surrogates in JSON input with escape sequences,
 * so that the text can be stored as UTF-8 without loss. See {@link HalfSurrogates}.
 */
public final class EscapedHalfSurrogates extends JsonParserDelegate {
  public EscapedHalfSurrogates(JsonParser parser) {
    super(parser);
  }

  @Override
  public @Nullable String currentName() throws IOException {
    return escaped(delegate.currentName());
  }

  @Override
  public @Nullable String getText() throws IOException {
    return escaped(delegate.getText());
  }

  private static @Nullable String escaped(@Nullable String text) {
    return text == null ? null : HalfSurrogates.escape(text);
  }
}
