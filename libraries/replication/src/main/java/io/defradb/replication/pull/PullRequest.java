package io.defradb.replication.pull;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Sharing;
import io.defradb.replication.headexchange.ChainCodec;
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
  Duration WAIT_MAX = Duration.ofSeconds(50);

  /**
   * Selects documents of a collection.
   *
   * @param filter conditions as JSON; empty = no documents, only whether pushes are accepted
   */
  record Selection(String collectionId, String filter) {}

  /**
   * Requests the documents that have changed after a position.
   *
   * @param position from the last page; empty = all documents
   * @param timeout how long the server waits for a change, at most {@link #WAIT_MAX}
   */
  record Changes(List<Selection> selections, Bytes position, Duration timeout)
      implements PullRequest {
    private static final int KIND = 1;

    @Override
    public Bytes encode() {
      var out = new ByteSink().octet(KIND).varint(selections.size());
      selections.forEach(next -> out.text(next.collectionId()).text(next.filter()));
      return Bytes.wrap(out.prefixed(position).varint(timeout.toMillis()).toBytes());
    }

    private static Changes read(ByteSource in) {
      List<Selection> selections =
          list(in, COLLECTIONS_MAX, any -> new Selection(in.text(), in.text()));
      return new Changes(
          selections, in.prefixed(), Duration.ofMillis(Math.min(in.small(), WAIT_MAX.toMillis())));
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

  /** Returns the collections that the request reads. */
  List<Selection> selections();

  Bytes encode();

  /** Decodes a request. Throws a {@code DefraException} if it is malformed. */
  static PullRequest decode(Bytes message) {
    var in = new ByteSource(message.unsafeArray());
    return switch (in.octet()) {
      case Changes.KIND -> Changes.read(in);
      case Heads.KIND -> new Heads(in.text(), list(in, DOCUMENTS_MAX, ChainCodec::docId));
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
