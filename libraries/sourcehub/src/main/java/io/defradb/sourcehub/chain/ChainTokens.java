package io.defradb.sourcehub.chain;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.identity.BearerTokens;
import io.defradb.json.JsonTrees;
import java.io.IOException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Chooses the token with which the node's account acts for a caller on the chain. */
final class ChainTokens {
  private ChainTokens() {}

  /**
   * Returns the caller's {@link BearerTokens#CHAIN_TOKEN}, or else the token of the request. A
   * token that the chain would reject is never returned, because a transaction publishes its token
   * even if it fails.
   *
   * @param token the verified token of the request; {@code null} = none
   * @throws DefraException FORBIDDEN
   */
  static String choose(@Nullable String token, String did, String account) {
    String chosen = token == null ? "" : claims(token).path(BearerTokens.CHAIN_TOKEN).asText(token);
    JsonNode claims = claims(chosen);
    if (!claims.path("authorized_account").asText().equals(account)) {
      throw new DefraException(
          ErrorCode.FORBIDDEN,
          "the token must name the node's SourceHub account in authorized_account: set --source-hub-address",
          "Account",
          account);
    }
    // The chain acts for the issuer, and a caller could have copied the token from the chain.
    if (!claims.path("iss").asText().equals(did) || !claims.has("iat") || !claims.has("exp")) {
      throw new DefraException(
          ErrorCode.FORBIDDEN, "a token for SourceHub needs iat, exp, and the caller's DID in iss");
    }
    return chosen;
  }

  private static JsonNode claims(String token) {
    String[] parts = token.split("\\.", -1);
    try {
      return parts.length == 3
          ? JsonTrees.parse(Base64.getUrlDecoder().decode(parts[1]))
          : MissingNode.getInstance();
    } catch (IOException | IllegalArgumentException malformed) {
      return MissingNode.getInstance();
    }
  }
}
