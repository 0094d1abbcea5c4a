package io.defradb.http.endpoint.graphql;

import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.feed.Feed;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.ParsedRequest;
import io.defradb.graphql.execution.GraphqlExecutor;
import io.defradb.graphql.execution.GraphqlRequest;
import io.defradb.graphql.execution.RequestShape;
import io.defradb.graphql.execution.Supervisor;
import io.defradb.http.HttpCall;
import io.defradb.http.StreamSource;
import io.defradb.request.Request;
import io.defradb.request.Select;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a GraphQL request for the HTTP endpoints, in the client's open transaction or a new one, and
 * returns the JSON result or a subscription's event stream. Safe for use by many threads.
 *
 * @param database for subscriptions, which outlive their request
 */
public record GraphqlService(GraphqlExecutor executor, Database database, Feed feed) {

  /** The result of a request. */
  sealed interface Outcome {
    /** The complete response. */
    record Answered(JsonWriter json) implements Outcome {}

    /** The errors of a request without a result. */
    record Failed(Failure failure) implements Outcome {}

    /** The events of a subscription. */
    record Subscribed(StreamSource events) implements Outcome {}
  }

  /** Returns whether a request is a valid mutation. */
  boolean isMutation(HttpCall call, GraphqlRequest request) {
    if (!request.canWrite()) {
      return false;
    }
    ParsedRequest parsed =
        call.transact(
            true,
            transaction ->
                executor
                    .graphqlParser()
                    .parse(
                        request.query(),
                        request.operationName(),
                        request.variables(),
                        transaction.catalog()));
    return parsed instanceof ParsedRequest.Executable executable
        && executable.request().operation() == Request.Operation.MUTATION;
  }

  Outcome run(HttpCall call, GraphqlCall graphql) {
    GraphqlRequest request = graphql.request();
    if (request.canWrite()) {
      call.requireChanging();
    }
    call.describeQuery(() -> RequestShape.of(request));
    var json = new JsonWriter();
    try {
      return call.transact(
          !request.canWrite(), transaction -> run(graphql, transaction, call, json));
    } catch (DefraException failure) {
      if (failure.code() == ErrorCode.BUSY || failure.code().isStoreFailure()) {
        throw failure; // status 5xx: the request is not at fault
      }
      call.principal().noteFailure(failure);
      return new Outcome.Failed(Failure.of(failure));
    }
  }

  private Outcome run(
      GraphqlCall graphql, Transaction transaction, HttpCall call, JsonWriter json) {
    var supervisor = new CallSupervisor(call, transaction, new ArrayList<>());
    Select subscribed =
        executor.run(graphql.request(), transaction, call.principal(), supervisor, json);
    if (subscribed == null) {
      return supervisor.errors().isEmpty()
          ? new Outcome.Answered(json)
          : new Outcome.Failed(Failure.invalid(supervisor.errors()));
    }
    call.principal().rights().requireRead(subscribed.collection());
    EventFormat format = graphql.eventFormat();
    return new Outcome.Subscribed(
        new SubscriptionStream(
            database,
            feed,
            new SubscriptionEvents(
                executor.runner(), subscribed, call.principal(), call::query, format),
            format,
            Cursor.start(graphql.after(), feed, transaction),
            graphql.after() != null,
            System::nanoTime));
  }

  /** Runs the work of a request under the limits of its HTTP call, or notes why it is invalid. */
  private record CallSupervisor(HttpCall call, Transaction transaction, List<String> errors)
      implements Supervisor {
    @Override
    public void rejected(List<String> messages) {
      errors.addAll(messages);
    }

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
