package io.defradb.http.endpoint.changes;

import io.defradb.acp.Principal;
import io.defradb.db.feed.CollectionInfo;
import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedInfo;
import io.defradb.db.feed.Publication;
import io.defradb.document.JsonWriter;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/info}, which returns the ID of the node's change
 * feed and its oldest and newest sequence numbers.
 */
final class FeedInfoEndpoint implements Endpoint {
  private static final String ANSWER_SCHEMA =
      """
      {"type":"object","properties":{"feedId":{"type":"string"},"oldestSeq":{"type":"integer"},
      "newestSeq":{"type":"integer"},"oldestImageSeq":{"type":"integer"},
      "restoredFrom":{"type":"object","additionalProperties":{"type":"integer"}},
      "collections":{"type":"object"},"dropped":{"type":"array","items":{"type":"string"}},
      "time":{"type":"string"}}}\
      """;

  private static final String STRING = "{\"type\":\"string\"}";
  private static final int NAMES_MAX = 1000;

  private final Feed feed;

  FeedInfoEndpoint(Feed feed) {
    this.feed = feed;
  }

  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET,
            "/changes/info",
            "changes_info",
            "changes",
            "Describe the feed and its available entries")
        .query("collections", "names of collections to describe, separated by commas", STRING)
        .query(
            "connector",
            "the source connector whose publications or unread drops are listed",
            STRING)
        .answers(ANSWER_SCHEMA)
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
    var json = new JsonWriter().beginObject();
    json.name("feedId").string(info.feedId()).name("oldestSeq").number(info.oldestSeq());
    json.name("newestSeq").number(info.newestSeq());
    json.name("oldestImageSeq").number(info.oldestImageSeq());
    Map<String, Long> origins = feed.origins();
    if (!origins.isEmpty()) {
      json.name("restoredFrom").beginObject();
      origins.forEach((feedId, seq) -> json.name(feedId).number(seq));
      json.endObject();
    }
    String connector = parameters.text("connector", "");
    if (!names.isEmpty()) {
      json.name("collections").beginObject();
      collections.forEach(collection -> write(json, collection, connector, call.principal()));
      json.endObject();
    } else if (!connector.isEmpty()) {
      json.name("dropped").beginArray();
      feed.unreadDrops(connector, call.principal()).forEach(json::string);
      json.endArray();
    }
    return Response.json(json.name("time").string(info.time().toString()).endObject());
  }

  private static void write(
      JsonWriter json, CollectionInfo collection, String connector, Principal reader) {
    json.name(collection.name()).beginObject().name("exists").bool(collection.exists());
    json.name("evicts").bool(collection.evicts());
    json.name("hidesDocuments").bool(collection.hidesDocuments());
    json.name("hidesFields").bool(collection.hidesFields());
    if (collection.isProtected()) {
      json.name("reader").string(reader.isAnonymous() ? "*" : reader.did());
    }
    json.name("removals").string(collection.removals());
    json.name("versionSwitches").number(collection.versionSwitches());
    json.name("uniqueAmongGroups").bool(collection.isOfOneGroup());
    json.name("hasKey").bool(collection.hasKey()).name("fields").beginArray();
    collection.fields().forEach(json::string);
    json.endArray();
    write(json.name("publications"), collection.publications(), connector::equals);
    write(
        json.name("otherPublications"),
        collection.publications(),
        Predicate.not(connector::equals));
    json.endObject();
  }

  private static void write(
      JsonWriter json, List<Publication> publications, Predicate<String> hasConnector) {
    json.beginArray();
    for (Publication publication : publications) {
      if (hasConnector.test(publication.connector())) {
        json.beginObject().name("topic").string(publication.topic());
        json.name("derivedFeeds").string(publication.derivedFeeds());
        json.name("evicted").bool(publication.hasEvicted());
        json.name("erasedThrough").beginArray();
        publication.erasedThrough().forEach(seq -> json.number(seq));
        json.endArray().endObject();
      }
    }
    json.endArray();
  }
}
