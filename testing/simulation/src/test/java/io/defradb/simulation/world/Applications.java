package io.defradb.simulation.world;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.acp.Principal;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.merge.Replica;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.replication.testing.ProtectedNotes;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes documents as the members' applications do, and enters accepted writes in the ledger. */
public final class Applications {
  /** The user who makes all writes, and so owns all protected documents. */
  public static final Principal USER = ProtectedNotes.OWNER;

  /** The user who gets and loses access to protected documents, and as whom the source reads. */
  public static final Principal READER = new Principal("did:key:reader");

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Set<ErrorCode> ORDINARY_REJECTIONS =
      EnumSet.of(
          ErrorCode.STORAGE_FULL,
          ErrorCode.DOCUMENT_EXISTS,
          ErrorCode.DOCUMENT_DELETED,
          ErrorCode.KEY_DELETED,
          ErrorCode.DOCUMENT_EVICTED,
          ErrorCode.DOCUMENT_ERASED);

  private final World world;
  private long lastState;

  Applications(World world) {
    this.world = world;
  }

  /** Returns whether the newest file lets a member write a document of a site. */
  public static boolean mayWrite(Member member, Type type, @Nullable Object site) {
    return member.isHub || (type.flow.isUp() && type.flow.selects(member.site(), site));
  }

  /** Returns a running member's documents that any feature may change, within its flows. */
  public static Stream<Copy> writable(Member member) {
    return member.copies().values().stream()
        .filter(copy -> copy.type().isShared && !copy.isDeleted())
        .filter(copy -> mayWrite(member, copy.type(), copy.site()));
  }

  /** Returns the values of an update, with a new state. */
  public Map<String, Object> change(Member member, Type type, Dice dice) {
    Map<String, Object> values = new TreeMap<>();
    values.put(Type.STATE, ++lastState);
    for (String field : type.fields.keySet()) {
      boolean isRegister = field.equals(Type.MODE) || Type.isAdded(field);
      if (isRegister && dice.oneIn(2) && member.knows(type, field)) {
        values.put(field, (long) dice.below(2));
      }
    }
    return values;
  }

  /** Returns the values of a new document of the member's site, or of any site at a hub. */
  public Map<String, Object> fresh(Member member, Type type, Dice dice) {
    Map<String, Object> values = change(member, type, dice);
    values.put(Type.SITE, member.isHub ? dice.of(Setup.SITES) : member.site());
    return values;
  }

  /** Creates a document, unless the member rejects it or lacks the type. */
  public Optional<Write> create(Member member, Type type, Map<String, Object> values) {
    Replica replica = member.node.replica();
    return !member.knows(type, Type.SITE)
        ? Optional.empty()
        : write(
            member,
            type,
            Write.Kind.CREATE,
            values,
            values.get(Type.SITE),
            () -> replica.create(USER, type.name, json(values), EncryptionChoice.NONE));
  }

  /** Creates a document from before the run. */
  public void createOld(Member member, Type type) {
    String values =
        json(Map.of(Type.SITE, member.site(), Type.STATE, -1 - world.ledger.old.size()));
    world.ledger.old.add(
        member.node.replica().create(USER, type.name, values, EncryptionChoice.NONE));
  }

  public Optional<Write> update(Member member, Copy copy, Map<String, Object> values) {
    return write(
        member,
        copy.type(),
        Write.Kind.UPDATE,
        values,
        copy.site(),
        () -> {
          member.node.replica().update(USER, copy.type().name, copy.docId(), json(values));
          return copy.docId();
        });
  }

  public void delete(Member member, Copy copy) {
    write(
        member,
        copy.type(),
        Write.Kind.DELETE,
        Map.of(),
        copy.site(),
        () -> {
          member.node.replica().delete(copy.type().name, copy.docId());
          return copy.docId();
        });
  }

  /** Updates the member's document with a key, or creates it. */
  public void upsert(Member member, Type type, String key, Dice dice) {
    Optional<Copy> found =
        member.copies().values().stream()
            .filter(copy -> copy.type() == type && !copy.isDeleted())
            .filter(copy -> key.equals(copy.values().get(type.key)))
            .findFirst();
    if (found.isEmpty()) {
      Map<String, Object> values = fresh(member, type, dice);
      values.put(type.key, key);
      create(member, type, values);
    } else if (mayWrite(member, type, found.get().site())) {
      update(member, found.get(), change(member, type, dice));
    }
  }

  private static String json(Map<String, Object> values) {
    return JSON.valueToTree(values).toString();
  }

  private Optional<Write> write(
      Member member,
      Type type,
      Write.Kind kind,
      Map<String, Object> values,
      @Nullable Object site,
      Supplier<DocId> action) {
    DocId docId;
    try {
      docId = action.get();
    } catch (DefraException rejection) {
      world.trace.remark("%s rejects %s %s: %s", member, type, values, rejection.getMessage());
      if (!ORDINARY_REJECTIONS.contains(rejection.code()) && isSurelyAllowed(member, type, site)) {
        throw new Violation("a valid write is rejected", member + ": " + rejection.getMessage());
      }
      return Optional.empty();
    }
    member.follow();
    var write =
        new Write(
            world.ledger.writes().size() + 1,
            member,
            type,
            docId,
            head(member, docId),
            kind,
            values,
            site,
            member.site(),
            world.now());
    world.ledger.add(write);
    world.trace.note("%s as ...%s", write, write.cid().toString().substring(53));
    return Optional.of(write);
  }

  /** Returns whether every description and certificate that a member may have allows a write. */
  private static boolean isSurelyAllowed(Member member, Type type, @Nullable Object site) {
    return member.isHub
        || (member.isActive()
            && type.allFlows()
                .allMatch(flow ->
                    flow.isUp() && member.sites.stream().allMatch(own -> flow.selects(own, site))));
  }

  private static Cid head(Member member, DocId docId) {
    try (Transaction transaction = member.node.replica().database().begin(true)) {
      return transaction.commits().compositeHeads(docId).orElseThrow().get(0);
    }
  }
}
