package io.defradb.http.endpoint.block;

import io.defradb.http.Endpoint;
import java.util.List;

/**
 * Lists the HTTP endpoints below {@code /api/v0/block}, whose one operation verifies the signature
 * of a commit block.
 */
public final class BlockEndpoints {
  private BlockEndpoints() {}

  public static List<Endpoint> all() {
    return List.of(new VerifySignatureEndpoint());
  }
}
