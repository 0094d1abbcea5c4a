package io.defradb.replication.gate.changes;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.digest.ChainCodec;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** A request of the pull protocol. {@code docs/formats/pull.md} describes its encoding. */
public sealed interface PullRequest {
  int BYTES_MAX = 128 << 10;
  int FILTER_BYTES_MAX = 64 << 10;
  int COLLECTIONS_MAX = 512;
  int DOCUMENTS_MAX = 256;
  int COMMITS_MAX = 512;
  int HUBS_MAX = 8;
  Duration WAIT_MAX = Duration.ofMinutes(15);

  /**
   * Selects documents of a collection.
   *
   * @param filter conditions as JSON; empty = no documents, only whether pushes are accepted
   */
  record Selection(String collectionId, String filter, Room room) {
    /** Creates a selection whose first list has all documents. */
    public Selection(String collectionId, String filter) {
      this(collectionId, filter, Room.UNLIMITED);
    }

    private Selection withRoom(ByteSource in) {
      return new Selection(collectionId, filter, new Room(in.varint(), in.varint()));
    }
  }

  /**
   * Requests the documents that have changed after a position.
   *
   * @param position from the last page; empty = all documents
   * @param timeout how long the server waits for a change, at most {@link #WAIT_MAX}
   * @param omitsOwn whether to leave out the documents whose heads the client has sent
   * @param elsewhere the client's positions at up to {@value #HUBS_MAX} other hubs
   */
  record Changes(
      List<Selection> selections,
      Bytes position,
      Duration timeout,
      boolean omitsOwn,
      List<Bytes> elsewhere)
      implements PullRequest {
    private static final int KIND = 1;

    /** Creates a request that omits no document. */
    public Changes(List<Selection> selections, Bytes position, Duration timeout) {
      this(selections, position, timeout, false);
    }

    /** Creates a request without positions at other hubs. */
    public Changes(List<Selection> selections, Bytes position, Duration timeout, boolean omitsOwn) {
      this(selections, position, timeout, omitsOwn, List.of());
    }

    @Override
    public Bytes encode() {
      var out = new ByteSink().octet(KIND).varint(selections.size());
      selections.forEach(next -> out.text(next.collectionId()).text(next.filter()));
      out.prefixed(position).varint(timeout.toMillis()).bool(omitsOwn);
      boolean hasRoom = selections.stream().anyMatch(it -> !it.room().equals(Room.UNLIMITED));
      if (hasRoom || !elsewhere.isEmpty()) {
        out.varint(elsewhere.size());
        elsewhere.forEach(out::prefixed);
      }
      if (hasRoom) {
        selections.forEach(it -> out.varint(it.room().bytes()).varint(it.room().seconds()));
      }
      return Bytes.wrap(out.toBytes());
    }

    private static Changes read(ByteSource in) {
      List<Selection> selections =
          list(in, COLLECTIONS_MAX, _ -> new Selection(in.text(), in.text()));
      Bytes position = in.prefixed();
      Duration timeout = Duration.ofMillis(Math.min(in.small(), WAIT_MAX.toMillis()));
      boolean omitsOwn = !in.isAtEnd() && in.octet() == 1;
      List<Bytes> elsewhere = in.isAtEnd() ? List.of() : list(in, HUBS_MAX, ByteSource::prefixed);
      if (!in.isAtEnd()) {
        selections = selections.stream().map(it -> it.withRoom(in)).toList();
      }
      return new Changes(selections, position, timeout, omitsOwn, elsewhere);
    }
  }

  /** Requests the heads of at most {@value #DOCUMENTS_MAX} documents. */
  record Heads(String collectionId, List<DocId> docIds) implements PullRequest {
    private static final int KIND = 2;

    @Override
    public List<Selection> selections() {
      return List.of(new Selection(collectionId, Sharing.UNFILTERED));
    }

    @Override
    public Bytes encode() {
      var out = new ByteSink().octet(KIND).text(collectionId).varint(docIds.size());
      docIds.forEach(docId -> ChainCodec.write(out, docId));
      return Bytes.wrap(out.toBytes());
    }
  }

  /**
   * Asks which of at most {@value #COMMITS_MAX} commits the server lacks.
   *
   * @param position from an earlier {@link CheckResult}; may be empty
   * @param collectionIds asks which other hubs have these collections up to the position
   */
  record Check(Bytes position, List<Cid> commits, List<String> collectionIds)
      implements PullRequest {
    /** Only shows that the server responds. */
    public static final Check EMPTY = new Check(Bytes.EMPTY, List.of());

    private static final int KIND = 3;

    /** Creates a request that does not concern other hubs. */
    public Check(Bytes position, List<Cid> commits) {
      this(position, commits, List.of());
    }

    @Override
    public List<Selection> selections() {
      return List.of();
    }

    @Override
    public Bytes encode() {
      var out = new ByteSink().octet(KIND).prefixed(position).cids(commits);
      if (!collectionIds.isEmpty()) {
        out.varint(collectionIds.size());
        collectionIds.forEach(out::text);
      }
      return Bytes.wrap(out.toBytes());
    }

    private static Check read(ByteSource in) {
      return new Check(
          in.prefixed(),
          list(in, COMMITS_MAX, ByteSource::cid),
          in.isAtEnd() ? List.of() : list(in, COLLECTIONS_MAX, ByteSource::text));
    }
  }

  /** Returns the collections that the request reads. */
  List<Selection> selections();

  Bytes encode();

  /** Decodes a request. Throws a {@code DefraException} if it is malformed. */
  static PullRequest decode(Bytes message) {
    var in = new ByteSource(message.unsafeArray());
    return switch (in.octet()) {
      case Changes.KIND -> Changes.read(in);
      case Heads.KIND -> new Heads(in.text(), list(in, DOCUMENTS_MAX, ChainCodec::docId));
      case Check.KIND -> Check.read(in);
      default -> throw ChainCodec.fault();
    };
  }

  private static <T> List<T> list(ByteSource in, int max, Function<ByteSource, T> element) {
    int count = in.count();
    if (count > max) {
      throw ChainCodec.fault();
    }
    return IntStream.range(0, count).mapToObj(index -> element.apply(in)).toList();
  }
}
