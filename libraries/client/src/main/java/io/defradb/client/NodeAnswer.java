package io.defradb.client;

import io.defradb.api.PublicApi;
import java.nio.charset.StandardCharsets;

/** An HTTP response of a DefraDB node: the status code and the unparsed body. */
@PublicApi
public record NodeAnswer(int status, byte[] body) {
  public boolean isSuccess() {
    return status / 100 == 2;
  }

  public String text() {
    return new String(body, StandardCharsets.UTF_8);
  }
}
