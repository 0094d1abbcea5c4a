package io.defradb.db.backup;

import io.defradb.acp.DocumentAccess.Relationship;
import io.defradb.db.DocumentSummary;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.error.DefraException;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A marker block that structures a commit history backup (a CAR file): it marks the file's start,
 * the end of one document's blocks, or the file's end. Markers are encoded in DAG-CBOR:
 *
 * <pre>
 * {"defradb-history": {"version": 1}}                                first, and the file's root
 * {"collections": [[id, name, has a policy, [field..]]..]}           second; older files lack it
 * {"types": bytes}                                                   third; optional
 * {"values": [digest, [collection..], [field..]]}                    next, in a JSON export
 * {"summary": [docID, bytes]}                                        before a unit; optional
 * {"rights": [docID, owner, [[relation, actor]..]]}                  before a unit; optional
 * {"unit": {"docID": text or null, "heads": [link..], "collection": text}}   after its blocks
 * {"end": {"units": n, "blocks": n}}                                 last, if the file is complete
 * </pre>
 *
 * <p>A unit without a DocID is a collection's own chain. See docs/formats/history.md.
 */
sealed interface HistoryMark {
  int VERSION = 1;

  byte[] encode();

  /** The beginning of the file. */
  record Start() implements HistoryMark {
    @Override
    public byte[] encode() {
      return new CborWriter(64)
          .mapHeader(1)
          .text("defradb-history")
          .mapHeader(1)
          .text("version")
          .integer(VERSION)
          .toBytes();
    }
  }

  /** Describes the exported collections, so that a restore can name those that it lacks. */
  record Collections(List<Entry> entries) implements HistoryMark {
    /**
     * One collection.
     *
     * @param name empty if the file does not have it
     * @param firstFields the field names of its first version, from which its ID is derived
     */
    record Entry(String id, String name, boolean hasPolicy, List<String> firstFields) {}

    @Override
    public byte[] encode() {
      var out = new CborWriter(256).mapHeader(1).text("collections").arrayHeader(entries.size());
      for (Entry entry : entries) {
        out.arrayHeader(4).text(entry.id).text(entry.name).bool(entry.hasPolicy);
        out.arrayHeader(entry.firstFields.size());
        entry.firstFields.forEach(out::text);
      }
      return out.toBytes();
    }
  }

  /** Carries {@link ExportedTypes}. */
  record Types(Bytes json) implements HistoryMark {
    @Override
    public byte[] encode() {
      return new CborWriter(256).mapHeader(1).text("types").bytes(json).toBytes();
    }
  }

  /**
   * Describes the values of the JSON export that carries the file.
   *
   * @param digest see {@link ValuesDigest}
   * @param encrypted the names of the collections with encrypted documents
   * @param secrets see {@link BackupFields#secrets}
   */
  record Values(Bytes digest, List<String> encrypted, List<String> secrets) implements HistoryMark {
    @Override
    public byte[] encode() {
      var out = new CborWriter(256).mapHeader(1).text("values").arrayHeader(3).bytes(digest);
      for (List<String> names : List.of(encrypted, secrets)) {
        out.arrayHeader(names.size());
        names.forEach(out::text);
      }
      return out.toBytes();
    }
  }

  /** The state of the next unit's document, whose history is cut. */
  record Summary(String docId, DocumentSummary state) implements HistoryMark {
    @Override
    public byte[] encode() {
      var out = new CborWriter(256).mapHeader(1).text("summary").arrayHeader(2).text(docId);
      return out.bytes(Bytes.wrap(state.write(new ByteSink()).toBytes())).toBytes();
    }
  }

  /**
   * The rights of the next unit's document.
   *
   * @param owner as in {@link io.defradb.acp.DocumentRights}
   */
  record Rights(String docId, String owner, List<Relationship> relationships)
      implements HistoryMark {
    @Override
    public byte[] encode() {
      var out = new CborWriter(256).mapHeader(1).text("rights").arrayHeader(3);
      out.text(docId).text(owner).arrayHeader(relationships.size());
      relationships.forEach(it -> out.arrayHeader(2).text(it.relation()).text(it.actor()));
      return out.toBytes();
    }
  }

  /** The end of a unit. All blocks below its heads precede it. */
  record Unit(String collectionId, @Nullable String docId, List<Cid> heads) implements HistoryMark {
    public Unit {
      heads = List.copyOf(heads);
    }

    @Override
    public byte[] encode() {
      var out = new CborWriter(256).mapHeader(1).text("unit").mapHeader(3).text("docID");
      if (docId == null) {
        out.nullValue();
      } else {
        out.text(docId);
      }
      out.text("heads").arrayHeader(heads.size());
      heads.forEach(out::link);
      return out.text("collection").text(collectionId).toBytes();
    }
  }

  /**
   * The end of the file.
   *
   * @param blocks number of blocks before this one
   */
  record End(long units, long blocks) implements HistoryMark {
    @Override
    public byte[] encode() {
      return new CborWriter(64)
          .mapHeader(1)
          .text("end")
          .mapHeader(2)
          .text("units")
          .integer(units)
          .text("blocks")
          .integer(blocks)
          .toBytes();
    }
  }

  /**
   * Decodes a marker, or returns {@code null} for any other block. Throws INVALID_ARGUMENT for an
   * invalid marker.
   */
  static @Nullable HistoryMark read(Bytes block) {
    byte[] bytes = block.unsafeArray();
    try {
      var in = new CborReader(bytes, 0, bytes.length);
      if (in.peek() != CborReader.Type.MAP || in.mapHeader() != 1) {
        return null;
      }
      String kind = in.text();
      return switch (kind) {
        case "defradb-history" -> start(in);
        case "collections" -> collections(in);
        case "types" -> new Types(in.bytes());
        case "values" -> values(in);
        case "summary" -> summary(in);
        case "rights" -> rights(in);
        case "unit" -> unit(in);
        case "end" -> end(in);
        default -> null;
      };
    } catch (DefraException e) {
      throw CarReader.corrupt("a marker is invalid");
    }
  }

  private static Start start(CborReader in) {
    in.mapHeader();
    in.text();
    if (in.integer() != VERSION) {
      throw CarReader.corrupt("the version is unknown");
    }
    return new Start();
  }

  private static Collections collections(CborReader in) {
    List<Collections.Entry> entries = new ArrayList<>();
    for (int left = in.arrayHeader(); left > 0; left--) {
      in.arrayHeader();
      String id = in.text();
      String name = in.text();
      boolean hasPolicy = in.bool();
      entries.add(new Collections.Entry(id, name, hasPolicy, texts(in)));
    }
    return new Collections(entries);
  }

  private static List<String> texts(CborReader in) {
    List<String> texts = new ArrayList<>();
    for (int left = in.arrayHeader(); left > 0; left--) {
      texts.add(in.text());
    }
    return texts;
  }

  private static Values values(CborReader in) {
    in.arrayHeader();
    return new Values(in.bytes(), texts(in), texts(in));
  }

  private static Summary summary(CborReader in) {
    in.arrayHeader();
    return new Summary(in.text(), DocumentSummary.read(new ByteSource(in.bytes().unsafeArray())));
  }

  private static Rights rights(CborReader in) {
    in.arrayHeader();
    String docId = in.text();
    String owner = in.text();
    List<Relationship> relationships = new ArrayList<>();
    for (int left = in.arrayHeader(); left > 0; left--) {
      in.arrayHeader();
      relationships.add(new Relationship(docId, in.text(), in.text()));
    }
    return new Rights(docId, owner, relationships);
  }

  private static Unit unit(CborReader in) {
    in.mapHeader();
    in.text();
    String docId = null;
    if (in.peek() == CborReader.Type.NULL) {
      in.nullValue();
    } else {
      docId = in.text();
    }
    in.text();
    List<Cid> heads = new ArrayList<>();
    for (int left = in.arrayHeader(); left > 0; left--) {
      heads.add(in.link());
    }
    in.text();
    return new Unit(in.text(), docId, heads);
  }

  private static End end(CborReader in) {
    in.mapHeader();
    in.text();
    long units = in.integer();
    in.text();
    return new End(units, in.integer());
  }
}
