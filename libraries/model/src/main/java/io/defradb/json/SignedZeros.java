package io.defradb.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a Jackson parser to preserve the sign of the JSON number {@code -0}, which affects
 * content-derived document IDs. Jackson's integer and decimal nodes cannot represent it, so the
 * parser reports a float whose value becomes a double.
 */
public final class SignedZeros extends JsonParserDelegate {
  public SignedZeros(JsonParser parser) {
    super(parser);
  }

  @Override
  public @Nullable JsonToken nextToken() throws IOException {
    return shown(delegate.nextToken());
  }

  @Override
  public @Nullable JsonToken currentToken() {
    return shown(delegate.currentToken());
  }

  @Override
  public int currentTokenId() {
    JsonToken token = currentToken();
    return token == null ? JsonToken.NOT_AVAILABLE.id() : token.id();
  }

  @Override
  public boolean isNaN() throws IOException {
    return isNegativeZero() || delegate.isNaN();
  }

  @Override
  public double getDoubleValue() throws IOException {
    return isNegativeZero() ? -0.0 : delegate.getDoubleValue();
  }

  private @Nullable JsonToken shown(@Nullable JsonToken token) {
    return token == JsonToken.VALUE_NUMBER_INT && isNegativeZero()
        ? JsonToken.VALUE_NUMBER_FLOAT
        : token;
  }

  private boolean isNegativeZero() {
    try { // avoids a string per number of a long list
      return delegate.getTextCharacters()[delegate.getTextOffset()] == '-'
          && Double.parseDouble(delegate.getText()) == 0;
    } catch (IOException unread) {
      return false;
    }
  }
}
