package io.defradb.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.text.HalfSurrogates;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a Jackson parser to reject strings with unpaired UTF-16 surrogates, which UTF-8 cannot
 * store. The error is an INVALID_VALUE with the path of the string.
 */
public final class HalfSurrogateCheck extends JsonParserDelegate {
  public HalfSurrogateCheck(JsonParser parser) {
    super(parser);
  }

  @Override
  public @Nullable String currentName() throws IOException {
    return checked(delegate.currentName());
  }

  @Override
  public @Nullable String getText() throws IOException {
    return checked(delegate.getText());
  }

  private @Nullable String checked(@Nullable String text) {
    if (text != null && HalfSurrogates.occurIn(text)) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          HalfSurrogates.REJECTION,
          "Path",
          HalfSurrogates.escape(delegate.getParsingContext().pathAsPointer().toString()));
    }
    return text;
  }
}
