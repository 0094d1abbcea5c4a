package io.defradb.simulation.worker;

import io.defradb.db.Transaction;
import io.defradb.db.feed.FeedMarks;
import io.defradb.db.merge.Replica;
import io.defradb.ddl.CollectionEditor;
import io.defradb.error.DefraException;
import io.defradb.graphql.GraphqlParser;
import io.defradb.http.CallerQuota;
import io.defradb.http.Credentials;
import io.defradb.http.Endpoint;
import io.defradb.http.ErrorResponses;
import io.defradb.http.HttpApi;
import io.defradb.http.HttpCall;
import io.defradb.http.QuerySupervisor;
import io.defradb.http.Response;
import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import io.defradb.http.TransactionSessions;
import io.defradb.http.endpoint.changes.ChangesEndpoints;
import io.defradb.http.endpoint.collection.CollectionEndpoints;
import io.defradb.http.endpoint.hub.HubEndpoints;
import io.defradb.replication.testing.SimulatedNode;
import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Member;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;

/**
 * Passes the source's requests to the node's real endpoints, on the database of a simulated hub.
 */
final class HubApi implements QuerySupervisor {
  private static final Duration LATENCY = Duration.ofMillis(1);
  private static final Credentials CALLER = new Credentials(Applications.READER, null);

  /** The feed in the last request for changes, if that named the time of its position. */
  Optional<String> datedFeed = Optional.empty();

  private final Machine machine;
  private final Supplier<Member> hub;

  HubApi(Machine machine, Supplier<Member> hub) {
    this.machine = machine;
    this.hub = hub;
  }

  HttpResponse<InputStream> send(HttpRequest request) throws IOException, InterruptedException {
    machine.spend(LATENCY);
    if (!hub.get().isRunning()) {
      throw new IOException("connection refused");
    }
    Response response = dispatch(request, hub.get().node);
    var body = new ByteArrayOutputStream();
    if (response instanceof Response.Buffered buffered) {
      body.write(buffered.bytes(), 0, buffered.length());
    } else if (response instanceof Response.Streamed streamed) {
      pull(streamed.source(), body);
    }
    return new ReceivedResponse(
        request, response.status(), new ByteArrayInputStream(body.toByteArray()));
  }

  private Response dispatch(HttpRequest request, SimulatedNode node) {
    List<Endpoint> endpoints =
        new ArrayList<>(
            ChangesEndpoints.all(
                node.feed(), node.replica().database(), new GraphqlParser(), machine));
    endpoints.addAll(CollectionEndpoints.all(new CollectionEditor(), null));
    var marks = new FeedMarks(node.replica().database(), node.feed()::id, machine);
    endpoints.addAll(HubEndpoints.all(marks, node.replica().database(), null));
    var api =
        new HttpApi(
            endpoints,
            new TransactionSessions(node.replica().database(), LATENCY, 1, () -> 0, 1),
            (authorization, host) -> CALLER,
            (principal, permission) -> {});
    String path = request.uri().getPath();
    String name = path.substring(path.lastIndexOf('/') + 1);
    Endpoint endpoint =
        endpoints.stream()
            .filter(it -> it.operation().method().name().equals(request.method()))
            .filter(it ->
                it.operation()
                    .fullPath()
                    .replace("{name}", name)
                    .replace("{otherFeedId}", name)
                    .equals(path))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("no endpoint for " + request));
    Map<String, List<String>> query = new QueryStringDecoder(request.uri()).parameters();
    if (name.equals("changes")) {
      datedFeed =
          query.containsKey("sinceTime")
              ? Optional.of(query.get("feedId").get(0))
              : Optional.empty();
    }
    var received =
        new HttpCall.Request(
            request.method(), path, query, header -> null, body(request), true, true);
    try {
      return endpoint.handle(
          new HttpCall(
              received, Map.of("name", name, "otherFeedId", name), CALLER, true, api, null, this));
    } catch (DefraException rejection) {
      return ErrorResponses.of(rejection, endpoint.operation().errorForm());
    }
  }

  private static byte[] body(HttpRequest request) {
    var bytes = new ByteArrayOutputStream();
    HttpResponse.BodySubscriber<Void> collector =
        HttpResponse.BodySubscribers.ofByteArrayConsumer(part -> part.ifPresent(bytes::writeBytes));
    request
        .bodyPublisher()
        .orElseThrow()
        .subscribe(
            new Flow.Subscriber<ByteBuffer>() {
              @Override
              public void onSubscribe(Flow.Subscription subscription) {
                collector.onSubscribe(subscription);
              }

              @Override
              public void onNext(ByteBuffer part) {
                collector.onNext(List.of(part));
              }

              @Override
              public void onError(Throwable failure) {
                throw new IllegalStateException(failure);
              }

              @Override
              public void onComplete() {}
            });
    return bytes.toByteArray();
  }

  /** Reads a stream to its end. A long poll waits, and breaks when its hub is gone. */
  private void pull(StreamSource source, ByteArrayOutputStream body)
      throws IOException, InterruptedException {
    Replica process = hub.get().node.replica();
    BooleanSupplier isGone = () -> !hub.get().isRunning() || hub.get().node.replica() != process;
    var isWoken = new AtomicBoolean();
    var buffer = new StreamBuffer();
    try (source) {
      source.open(() -> isWoken.set(true));
      StreamSource.Progress progress;
      do {
        isWoken.set(false);
        progress = source.pull(buffer);
        ByteBuffer chunk = buffer.take();
        body.write(chunk.array(), 0, chunk.remaining());
        if (progress.kind() == StreamSource.Progress.Kind.WAIT) {
          machine.await(
              Duration.ofMillis(progress.waitMillisMax()),
              () -> isWoken.get() || isGone.getAsBoolean());
        }
        if (isGone.getAsBoolean()) {
          throw new IOException("connection reset");
        }
      } while (!progress.equals(StreamSource.Progress.END));
    } catch (DefraException failure) {
      throw new IOException("the response is truncated", failure);
    }
  }

  @Override
  public void run(Transaction transaction, CallerQuota quota, boolean isMutation, Runnable work) {
    work.run();
  }

  @Override
  public boolean wasAborted() {
    return false;
  }

  private record ReceivedResponse(HttpRequest request, int statusCode, InputStream body)
      implements HttpResponse<InputStream> {
    @Override
    public Optional<HttpResponse<InputStream>> previousResponse() {
      return Optional.empty();
    }

    @Override
    public HttpHeaders headers() {
      return HttpHeaders.of(Map.of(), (name, value) -> true);
    }

    @Override
    public Optional<SSLSession> sslSession() {
      return Optional.empty();
    }

    @Override
    public URI uri() {
      return request.uri();
    }

    @Override
    public HttpClient.Version version() {
      return HttpClient.Version.HTTP_1_1;
    }
  }
}
