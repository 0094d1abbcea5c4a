package io.defradb.simulation.lake;

import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.merge.Replica;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Ledger;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.World;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A collection that only the source's hub has. No peer brings its documents back, and the operator
 * may truncate it, drop it and switch its versions.
 */
final class Stock {
  static final String NAME = "Stock";
  static final String LABEL = "label";
  static final String EXTRA = "extra";

  private final World world;
  private final Set<String> deleted = new HashSet<>();
  private int writes;

  Stock(World world) {
    this.world = world;
  }

  static Optional<CollectionVersion> version(Member hub) {
    return hub.node.replica().database().read(it -> it.catalog().activeByName(NAME));
  }

  /** Adds the collection to a running hub that lacks it. */
  void ensureExists(Member hub) {
    if (version(hub).isEmpty()) {
      world.operator.attempt(
          "adding " + NAME,
          () -> {
            hub.node.replica().addSchema("type Stock { label: String amount: Int }");
            world.trace.remark("%s adds %s", hub, NAME);
          });
    }
  }

  /** Creates, updates or deletes a document at a running hub. */
  void write(Member hub, Dice dice) {
    ensureExists(hub);
    version(hub).ifPresent(it -> world.operator.attempt("a write", () -> write(hub, it, dice)));
  }

  private void write(Member hub, CollectionVersion version, Dice dice) {
    Replica replica = hub.node.replica();
    writes++;
    String extra = version.indexOf(EXTRA) < 0 ? "" : ",\"extra\":" + writes;
    String values = "{\"label\":\"item " + writes + "\",\"amount\":" + writes + extra + "}";
    DocId docId =
        dice.any(HubView.read(hub, NAME).readable().keySet().stream()).map(DocId::new).orElse(null);
    if (docId == null || dice.oneIn(2)) {
      docId = replica.create(NAME, values, EncryptionChoice.NONE);
    } else if (dice.oneIn(3)) {
      replica.delete(NAME, docId);
      deleted.add(docId.text());
      values = "as deleted";
    } else {
      replica.update(NAME, docId, values);
    }
    world.trace.note("%s writes %s %s %s", hub, NAME, Ledger.brief(docId), values);
  }

  boolean wasDeleted(String docId) {
    return deleted.contains(docId);
  }
}
