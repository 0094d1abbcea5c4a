package io.defradb.graphql.execution;

import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.ParsedRequest;
import io.defradb.query.RequestRunner;
import io.defradb.query.plan.RootPlan;
import io.defradb.request.Request;
import io.defradb.request.Select;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses and executes a GraphQL request in a transaction that the caller supplies, and writes the
 * JSON response. Safe for use by many threads.
 */
public record GraphqlExecutor(GraphqlParser graphqlParser, RequestRunner runner) {

  /**
   * Runs a request and writes its response. It empties {@code json} first, because a transaction is
   * retried after a conflict.
   *
   * @return {@code null} if the response is complete; otherwise the request is a subscription, and
   *     this is what it selects
   * @throws DefraException if the request fails; the caller discards the transaction and writes an
   *     {@link ErrorResponse}
   */
  public @Nullable Select run(
      GraphqlRequest request,
      Transaction transaction,
      Principal principal,
      Supervisor supervisor,
      JsonWriter json) {
    json.reset();
    if (runByTemplate(request, transaction, principal, supervisor, json)) {
      return null;
    }
    ParsedRequest parsed =
        graphqlParser.parse(
            request.query(), request.operationName(), request.variables(), transaction.catalog());
    if (parsed instanceof ParsedRequest.Invalid invalid) {
      supervisor.rejected(invalid.messages());
      ErrorResponse.write(invalid.messages(), json);
      return null;
    }
    json.beginObject().name("data");
    if (parsed instanceof ParsedRequest.IntrospectionResult introspectionResult) {
      byte[] data = introspectionResult.dataJson().unsafeArray();
      json.raw(data, 0, data.length);
    } else {
      Request asked = parsed.asked();
      if (asked.operation() == Request.Operation.SUBSCRIPTION && asked.explain() == null) {
        return selected(asked);
      }
      Runnable work = () -> runner.run(asked, transaction, principal, json);
      if (asked.operation() == Request.Operation.MUTATION) {
        supervisor.mutation(work);
      } else {
        supervisor.query(work);
      }
    }
    json.endObject();
    return null;
  }

  /** Runs a query for one document by the plan of its template, and returns whether it could. */
  private boolean runByTemplate(
      GraphqlRequest request,
      Transaction transaction,
      Principal principal,
      Supervisor supervisor,
      JsonWriter json) {
    DocIdTemplate template = DocIdTemplate.of(request);
    if (template == null) {
      return false;
    }
    Request lookup =
        DocIdTemplate.lookup(
            graphqlParser.parse(
                template.text(), request.operationName(), Map.of(), transaction.catalog()));
    RootPlan plan =
        lookup == null ? null : runner.plan(lookup, template.docId(), transaction.catalog());
    if (plan == null) {
      return false;
    }
    json.beginObject().name("data");
    supervisor.query(() -> runner.run(plan, transaction, principal, json));
    json.endObject();
    return true;
  }

  /** Returns the selection of a subscription, and rejects what its events could not respect. */
  private static Select selected(Request subscription) {
    if (subscription.fields().size() > 1) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "a subscription selects one collection: open one subscription for each");
    }
    if (subscription.fields().isEmpty()
        || !(subscription.fields().getFirst() instanceof Select select)) {
      throw new DefraException(ErrorCode.INVALID_REQUEST, "a subscription selects a collection");
    }
    Long offset = select.page().offset();
    if (select.cid() != null || select.groupBy() != null || (offset != null && offset != 0)) {
      throw new DefraException(
          ErrorCode.INVALID_REQUEST,
          "a subscription sends single documents as they change: leave out cid, groupBy and offset");
    }
    return select;
  }
}
