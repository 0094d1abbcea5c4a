package io.defradb.http.endpoint.graphql;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.graphql.execution.ErrorResponse;
import io.defradb.graphql.execution.GraphqlExecutor;
import io.defradb.graphql.execution.GraphqlRequest;
import io.defradb.graphql.execution.RequestShape;
import io.defradb.graphql.execution.Supervisor;
import io.defradb.http.HttpCall;
import io.defradb.http.StreamSource;
import io.defradb.request.Select;

/**
 * Runs a GraphQL request for the HTTP endpoints, in the client's open transaction or a new one, and
 * returns the JSON result or a subscription's event stream. Safe for use by many threads.
 *
 * @param database for subscriptions, which outlive their request
 */
public record GraphqlService(GraphqlExecutor executor, Database database, EventBus events) {

  /** The result of a request. */
  sealed interface Outcome {
    /** The complete response. */
    record Answered(JsonWriter json) implements Outcome {}

    /** The events of a subscription. */
    record Subscribed(StreamSource events) implements Outcome {}
  }

  Outcome run(HttpCall call, GraphqlRequest request) {
    if (request.canWrite()) {
      call.requireChanging();
    }
    call.describeQuery(() -> RequestShape.of(request));
    var json = new JsonWriter();
    try {
      return call.transact(
          !request.canWrite(), transaction -> run(request, transaction, call, json));
    } catch (DefraException failure) {
      if (failure.code() == ErrorCode.BUSY || failure.code().isStoreFailure()) {
        throw failure; // status 5xx: the request is not at fault
      }
      if (failure.code().category() == ErrorCode.Category.FORBIDDEN) {
        call.principal().rights().noteDenial();
      }
      ErrorResponse.write(failure, json);
      return new Outcome.Answered(json);
    }
  }

  private Outcome run(
      GraphqlRequest request, Transaction transaction, HttpCall call, JsonWriter json) {
    Select subscribed =
        executor.run(
            request, transaction, call.principal(), new CallSupervisor(call, transaction), json);
    if (subscribed == null) {
      return new Outcome.Answered(json);
    }
    call.principal().rights().requireRead(subscribed.collection());
    return new Outcome.Subscribed(
        new SubscriptionStream(
            database,
            events,
            executor.runner(),
            subscribed,
            call.principal(),
            call::query,
            System::nanoTime,
            transaction.log().newestSeq()));
  }

  /** Runs the work of a request under the limits of its HTTP call. */
  private record CallSupervisor(HttpCall call, Transaction transaction) implements Supervisor {
    @Override
    public void query(Runnable work) {
      call.query(transaction, work);
    }

    @Override
    public void mutation(Runnable work) {
      call.mutate(transaction, work);
    }
  }
}
