package io.defradb.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Wraps a Jackson parser to pass every property name and string through a filter. */
abstract class StringFilterParser extends JsonParserDelegate {
  StringFilterParser(JsonParser parser) {
    super(parser);
  }

  /** Returns the string that the caller reads instead of the parsed one. */
  abstract String filter(String text);

  @Override
  public @Nullable String currentName() throws IOException {
    String name = delegate.currentName();
    return name == null ? null : filter(name);
  }

  @Override
  public @Nullable String getText() throws IOException {
    String text = delegate.getText();
    return text == null ? null : filter(text);
  }
}
