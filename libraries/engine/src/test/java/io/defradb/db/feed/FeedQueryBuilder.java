package io.defradb.db.feed;

import io.defradb.db.feed.FeedQuery.Detail;
import io.defradb.db.feed.FeedQuery.OriginKind;
import io.defradb.db.feed.FeedQuery.Part;
import io.defradb.db.log.LogEntry;
import java.util.Set;

/**
 * Builds queries that return every change of every document with a full description, unless the
 * test sets other options.
 */
final class FeedQueryBuilder {
  private Set<String> collections = Set.of();
  private Shard shard = Shard.ALL;
  private Set<OriginKind> origins = Set.of();
  private Set<Part> parts = Set.of();
  private boolean isFolded;
  private Detail detail = Detail.FULL;
  private DocumentFilter filter = DocumentFilter.NONE;

  FeedQueryBuilder collections(Set<String> names) {
    collections = names;
    return this;
  }

  FeedQueryBuilder shard(Shard wanted) {
    shard = wanted;
    return this;
  }

  FeedQueryBuilder origins(OriginKind... kinds) {
    origins = Set.of(kinds);
    return this;
  }

  FeedQueryBuilder parts(Part... wanted) {
    parts = Set.of(wanted);
    return this;
  }

  FeedQueryBuilder folded() {
    isFolded = true;
    return this;
  }

  FeedQueryBuilder brief() {
    detail = Detail.BRIEF;
    return this;
  }

  FeedQueryBuilder filter(DocumentFilter wanted) {
    filter = wanted;
    return this;
  }

  FeedQuery build() {
    return new FeedQuery(
        collections,
        Set.of(),
        shard,
        Set.of(LogEntry.Kind.DOCUMENT),
        origins,
        parts,
        isFolded,
        detail,
        filter);
  }
}
