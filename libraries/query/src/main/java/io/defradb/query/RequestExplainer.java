package io.defradb.query;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.request.Request;

/**
 * Produces the response to a GraphQL {@code @explain} request: the query plan and, if requested,
 * the counts of its execution. Safe for use by many threads.
 */
@FunctionalInterface
public interface RequestExplainer {
  /** Rejects every explain request, for dialects without explanations. */
  RequestExplainer NONE =
      (request, transaction, principal) -> {
        throw new DefraException(ErrorCode.UNSUPPORTED, "explanations are not supported");
      };

  /**
   * Returns the value of {@code data.explain}.
   *
   * @param request a request with an explain mode; only {@code execute} also runs it
   */
  Value explain(Request request, Transaction transaction, Principal principal);
}
