package io.defradb.http.endpoint.changes;

import io.defradb.db.feed.Feed;
import io.defradb.db.feed.FeedSink;
import io.defradb.db.feed.Shard;
import io.defradb.db.feed.SnapshotQuery;
import io.defradb.db.feed.SnapshotReader;
import io.defradb.document.JsonWriter;
import io.defradb.graphql.GraphqlParser;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.http.StreamBuffer;
import io.defradb.http.StreamSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP endpoint {@code GET /api/v0/changes/snapshot}, which streams a consistent snapshot of
 * the documents in given collections, with the change feed position at which it was taken.
 */
record SnapshotEndpoint(Feed feed, GraphqlParser graphqlParser) implements Endpoint {
  private static final String VIEW = "view";
  private static final String OMISSIONS = "omissions";
  private static final int NAMES_MAX = 1000;

  @Override
  public Operation operation() {
    return Operation.open(
            Method.GET,
            "/changes/snapshot",
            "changes_snapshot",
            "changes",
            "Stream documents as of one moment of the feed")
        .query("collections", "names, separated by commas; required")
        .query(FilterParameter.NAME, FilterParameter.MEANING)
        .query("shard", "i/n: documents with crc32(docID) mod n = i")
        .query("afterDocID", "continue after this document")
        .query("afterCollectionID", "the collection of that document")
        .queryInteger("deletedAfter", "include documents deleted after this seq")
        .query(VIEW, "the filter of a copy; documents outside it count as deleted")
        .queryInteger("limit", "maximum number of documents")
        .queryFlag(OMISSIONS, "report what is hidden or evicted in the last line")
        .answers(ReadChangesEndpoint.LINES, FeedBodies.SnapshotLine.class)
        .codedErrors();
  }

  @Override
  public boolean alwaysStreams() {
    return true;
  }

  @Override
  public Response handle(HttpCall call) {
    var parameters = new Parameters(call);
    List<String> collections = parameters.list("collections", NAMES_MAX);
    if (collections.isEmpty()) {
      throw Parameters.invalid("collections", "", "names, separated by commas");
    }
    var query =
        new SnapshotQuery(
            collections,
            Shard.parse(parameters.text("shard", "0/1")),
            after(parameters),
            parameters.number("deletedAfter", Long.MAX_VALUE, 0, Long.MAX_VALUE),
            FilterParameter.of(parameters, graphqlParser),
            FilterParameter.named(VIEW, parameters, graphqlParser));
    long limit = parameters.number("limit", Long.MAX_VALUE, 1, Long.MAX_VALUE);
    boolean reportsOmissions = call.queryFlag(OMISSIONS);
    return Response.stream(
        ReadChangesEndpoint.LINES,
        call.documentStream(() ->
            new DocumentLines(feed.snapshot(query, call.principal()), limit, reportsOmissions)));
  }

  private static SnapshotQuery.@Nullable After after(Parameters parameters) {
    String docId = parameters.text("afterDocID");
    String collectionId = parameters.text("afterCollectionID");
    if (docId == null && collectionId == null) {
      return null;
    }
    if (docId == null || collectionId == null) {
      throw Parameters.invalid("afterDocID", "", "given together with afterCollectionID");
    }
    return new SnapshotQuery.After(collectionId, docId);
  }

  /**
   * Writes a first line with the snapshot's feed position, one line per document, and an end line.
   * A stream without the end line is truncated.
   */
  private static final class DocumentLines implements StreamSource {
    private final SnapshotReader reader;
    private final long limit;
    private final boolean reportsOmissions;
    private boolean isBegun;

    DocumentLines(SnapshotReader reader, long limit, boolean reportsOmissions) {
      this.reader = reader;
      this.limit = limit;
      this.reportsOmissions = reportsOmissions;
    }

    @Override
    public boolean hasEnd() {
      return true;
    }

    @Override
    public Progress pull(StreamBuffer out) {
      if (!isBegun) {
        isBegun = true;
        var first = new JsonWriter().beginObject();
        first.name("feedId").string(reader.feedId()).name("seq").number(reader.seq());
        out.write(first.endObject()).write("\n");
      }
      boolean hasMore =
          reader.read(
              new FeedSink() {
                @Override
                public void accept(long seq, JsonWriter json) {
                  out.write(json).write("\n");
                }

                @Override
                public boolean isFull() {
                  return out.isFull();
                }
              },
              limit);
      if (hasMore) {
        if (out.length() == 0) {
          out.write("\n"); // a heartbeat, which JSON parsers ignore
        }
        return Progress.MORE;
      }
      var last =
          new JsonWriter()
              .beginObject()
              .name("end")
              .bool(true)
              .name("count")
              .number(reader.count());
      if (reportsOmissions) {
        last.name("lacksDocuments").bool(reader.lacksDocuments());
        reader.hiddenFields().forEach(last.name("hiddenFields").beginArray()::string);
        last.endArray();
      }
      out.write(last.endObject()).write("\n");
      return Progress.END;
    }

    @Override
    public void close() {
      reader.close();
    }
  }
}
