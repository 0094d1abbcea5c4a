package io.defradb.replication.gate;

import io.defradb.acp.DocumentRights;
import io.defradb.acp.RelationshipState;
import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.document.DocId;
import io.defradb.replication.gate.digest.ChainCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The rights of one document in a message.
 *
 * <pre>
 * DocID | owner text | creator text | count varint, (relation text | actor text | granted u8 |
 *     count varint, (replica ID varint | revocations varint)*)*
 * </pre>
 */
public record RightsEntry(String collectionId, DocId docId, DocumentRights rights) {
  private static final int NAME_CHARACTERS_MAX = 10_000;

  /** Writes entries. Consecutive entries of one collection share its ID. */
  public static void writeAll(ByteSink out, List<RightsEntry> entries) {
    out.varint(entries.size());
    String last = "";
    for (RightsEntry entry : entries) {
      out.text(entry.collectionId.equals(last) ? "" : entry.collectionId);
      last = entry.collectionId;
      ChainCodec.write(out, entry.docId);
      write(out, entry.rights);
    }
  }

  public static void write(ByteSink out, DocumentRights rights) {
    out.text(rights.owner()).text(rights.creator()).varint(rights.relationships().size());
    rights
        .relationships()
        .forEach((key, state) -> {
          out.text(key.relation()).text(key.actor()).octet(state.isGranted() ? 1 : 0);
          out.varint(state.revocations().size());
          state.revocations().forEach((replica, count) -> out.varint(replica).varint(count));
        });
  }

  /** Reads entries. Throws a {@code DefraException} if one is malformed. */
  public static List<RightsEntry> readAll(ByteSource in) {
    List<RightsEntry> entries = new ArrayList<>();
    String collectionId = "";
    for (int i = in.count(); i > 0; i--) {
      String named = in.text();
      collectionId = named.isEmpty() ? collectionId : named;
      entries.add(new RightsEntry(collectionId, ChainCodec.docId(in), read(in)));
    }
    return entries;
  }

  public static DocumentRights read(ByteSource in) {
    String owner = name(in);
    String creator = name(in);
    SortedMap<DocumentRights.Key, RelationshipState> relationships = new TreeMap<>();
    for (int i = in.count(); i > 0; i--) {
      relationships.put(new DocumentRights.Key(name(in), name(in)), state(in));
    }
    var rights = new DocumentRights(owner, creator, relationships);
    boolean hasOwner = !rights.isPublic() && !rights.isClosed();
    if (creator.isEmpty() || (hasOwner ? !owner.startsWith("did:") : !relationships.isEmpty())) {
      throw ChainCodec.fault();
    }
    return rights;
  }

  private static RelationshipState state(ByteSource in) {
    boolean isGranted = in.octet() == 1;
    SortedMap<Long, Long> revocations = new TreeMap<>();
    for (int i = in.count(); i > 0; i--) {
      long replica = in.varint();
      long count = in.varint();
      if (count < 1 || count > RelationshipState.COUNT_MAX) {
        throw ChainCodec.fault();
      }
      revocations.put(replica, count);
    }
    if (!isGranted && revocations.isEmpty()) {
      throw ChainCodec.fault();
    }
    return new RelationshipState(revocations, isGranted);
  }

  private static String name(ByteSource in) {
    String text = in.text();
    if (text.length() > NAME_CHARACTERS_MAX) {
      throw ChainCodec.fault();
    }
    return text;
  }
}
