package io.defradb.http.endpoint.block;

import io.defradb.acp.Principal;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.PublicKey;
import io.defradb.db.BlockSignature;
import io.defradb.db.CommitAccess;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.multiformats.Cid;

/**
 * The HTTP endpoint {@code GET /api/v0/block/verify-signature}, which checks that the commit block
 * with a given CID was signed by a given public key. It returns null, or an error if the signature
 * does not match.
 */
record VerifySignatureEndpoint() implements Endpoint {
  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET,
            "/block/verify-signature",
            "verify_block",
            "schema",
            "Verify a block's signature")
        .query("cid", "The block's CID")
        .query("public-key", "The public key in hex")
        .query("type", "Key type: secp256k1 (default) or ed25519")
        .answers("{\"nullable\":true}");
  }

  @Override
  public Response handle(HttpCall call) {
    String cid = required(call, "cid");
    String hex = required(call, "public-key");
    String type = call.query("type");
    PublicKey key = PublicKey.parse(type == null ? KeyType.SECP256K1.word() : type, hex);
    call.transact(
        true,
        transaction -> {
          requireVisible(transaction, call.principal(), Cid.fromText(cid));
          BlockSignature.requireSignedBy(key, Cid.fromText(cid), transaction.commits());
          return Response.empty();
        });
    return Response.json(new JsonWriter().nullValue());
  }

  private static void requireVisible(Transaction transaction, Principal principal, Cid cid) {
    if (!new CommitAccess(transaction, principal).isVisible(cid)) {
      throw new DefraException(ErrorCode.FORBIDDEN, "missing permission");
    }
  }

  private static String required(HttpCall call, String name) {
    String value = call.query(name);
    if (value == null) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "required parameter " + name + " is missing");
    }
    return value;
  }
}
