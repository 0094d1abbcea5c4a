package io.defradb.http.endpoint.changes;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.defradb.acp.Principal;
import io.defradb.db.feed.CollectionInfo;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedInfo;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/info}, which returns the ID of the node's change
 * feed and its oldest and newest sequence numbers.
 */
record FeedInfoEndpoint(Feed feed) implements Endpoint {
  private static final int NAMES_MAX = 1000;

  private record Description(
      String feedId,
      long oldestSeq,
      long newestSeq,
      long oldestImageSeq,
      @JsonInclude(NON_EMPTY) Map<String, Long> restoredFrom,
      @Nullable Map<String, CollectionBody> collections,
      @Nullable Collection<String> dropped,
      Instant time) {}

  private record CollectionBody(
      boolean exists,
      boolean evicts,
      boolean hidesDocuments,
      boolean hidesFields,
      @Nullable String reader,
      String removals,
      long versionSwitches,
      boolean uniqueAmongGroups,
      boolean hasKey,
      List<String> fields,
      List<Published> publications,
      List<Published> otherPublications) {
    static CollectionBody of(CollectionInfo it, String connector, Principal principal) {
      String reader = principal.isAnonymous() ? "*" : principal.did();
      return new CollectionBody(
          it.exists(),
          it.evicts(),
          it.hidesDocuments(),
          it.hidesFields(),
          it.isProtected() ? reader : null,
          it.removals(),
          it.versionSwitches(),
          it.isOfOneGroup(),
          it.hasKey(),
          it.fields(),
          Published.of(it, connector::equals),
          Published.of(it, Predicate.not(connector::equals)));
    }
  }

  private record Published(
      String topic, String derivedFeeds, boolean evicted, List<Long> erasedThrough) {
    static List<Published> of(CollectionInfo collection, Predicate<String> hasConnector) {
      return collection.publications().stream()
          .filter(it -> hasConnector.test(it.connector()))
          .map(it ->
              new Published(it.topic(), it.derivedFeeds(), it.hasEvicted(), it.erasedThrough()))
          .toList();
    }
  }

  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET,
            "/changes/info",
            "changes_info",
            "changes",
            "Describe the feed and its available entries")
        .query("collections", "names of collections to describe, separated by commas")
        .query("connector", "the source connector whose publications or unread drops are listed")
        .answers(Description.class)
        .codedErrors();
  }

  @Override
  public Response handle(HttpCall call) {
    var parameters = new Parameters(call);
    List<String> names = parameters.list("collections", NAMES_MAX);
    // The collections are read first, so that newestSeq includes the changes that they show.
    List<CollectionInfo> collections =
        names.isEmpty() ? List.of() : feed.collections(names, call.principal());
    FeedInfo info = feed.info();
    String connector = parameters.text("connector", "");
    Map<String, CollectionBody> byName = new LinkedHashMap<>();
    collections.forEach(
        it -> byName.put(it.name(), CollectionBody.of(it, connector, call.principal())));
    return Response.json(
        new Description(
            info.feedId(),
            info.oldestSeq(),
            info.newestSeq(),
            info.oldestImageSeq(),
            feed.origins(),
            names.isEmpty() ? null : byName,
            names.isEmpty() && !connector.isEmpty()
                ? feed.unreadDrops(connector, call.principal())
                : null,
            info.time()));
  }
}
