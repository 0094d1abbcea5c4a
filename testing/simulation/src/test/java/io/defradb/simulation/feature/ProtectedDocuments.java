package io.defradb.simulation.feature;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.Principal;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.replication.testing.ProtectedNotes;
import io.defradb.schema.CollectionVersion;
import io.defradb.simulation.judge.Verdict;
import io.defradb.simulation.world.Applications;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Dice;
import io.defradb.simulation.world.Flow;
import io.defradb.simulation.world.Ledger;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Creates notes with a policy, and grants and revokes a reader's access at a hub. No node may show
 * a note to a stranger, and at the end each shows it to the reader if the last decision says so.
 */
public final class ProtectedDocuments implements Feature {
  public static final String NOTE = "Note";
  private static final Principal STRANGER = new Principal("did:key:stranger");

  private final World world;
  private final Dice dice;
  private final Map<DocId, Decision> decisions = new TreeMap<>();

  private record Decision(Member hub, Duration first, boolean isGranted) {}

  public ProtectedDocuments(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void prepare() {
    Type note = world.setup.add(NOTE, Flow.BOTH);
    note.directive = "@policy(id: \"notes\", resource: \"note\")";
    note.isShared = false;
    world.setup.policies.put("notes", ProtectedNotes.PROTECTION.text());
  }

  @Override
  public void act() {
    Type note = world.setup.type(NOTE);
    Member member = dice.any(world.running()).orElse(null);
    if (member == null) {
      return;
    }
    Copy copy = dice.any(notes(member)).filter(any -> !dice.oneIn(4)).orElse(null);
    if (copy == null) {
      world.applications.create(member, note, world.applications.fresh(member, note, dice));
    } else if (member.isHub) {
      world.operator.attempt("changing a right", () -> toggleReader(member, copy.docId()));
    } else if (world.ledger.writes(copy.docId()).get(0).author() == member) {
      world.applications.update(member, copy, world.applications.change(member, note, dice));
    }
  }

  private static Stream<Copy> notes(Member member) {
    return member.copies().values().stream().filter(copy -> copy.type().name.equals(NOTE));
  }

  /** One hub makes all decisions about a note, so that they have an order. */
  private void toggleReader(Member hub, DocId docId) {
    Decision last = decisions.getOrDefault(docId, new Decision(hub, world.now(), false));
    if (last.hub != hub) {
      return;
    }
    var reader = new DocumentAccess.Relationship(docId.text(), "reader", Applications.READER.did());
    try (Transaction transaction = hub.node.replica().database().begin(false)) {
      CollectionVersion version = transaction.catalog().requireByName(NOTE);
      if (last.isGranted) {
        transaction.access().removeRelationship(Applications.USER, version, reader);
      } else {
        transaction.access().addRelationship(Applications.USER, version, reader);
      }
      transaction.commit();
    }
    if (last.isGranted) {
      world.ledger.addRevocation(docId);
    }
    decisions.put(docId, new Decision(hub, last.first, !last.isGranted));
    world.trace.note(
        "%s %s access to %s", hub, last.isGranted ? "revokes" : "grants", Ledger.brief(docId));
  }

  private static boolean shows(Member member, DocId docId, Principal caller) {
    try (Transaction transaction = member.node.replica().database().begin(true)) {
      CollectionVersion version = transaction.catalog().requireByName(NOTE);
      return transaction.documents(caller).get(version, docId, false).isPresent();
    }
  }

  @Override
  public void observe() {
    for (Member member : world.running().toList()) {
      for (Copy copy : notes(member).toList()) {
        if (shows(member, copy.docId(), STRANGER)) {
          throw new Violation("a stranger reads a protected document", member + " shows " + copy);
        }
      }
    }
  }

  @Override
  public void judge(Verdict verdict) {
    for (Member member : world.active().toList()) {
      for (Copy copy : notes(member).toList()) {
        Decision last = decisions.get(copy.docId());
        if (!shows(member, copy.docId(), Applications.USER)) {
          verdict.fail("an owner cannot read a document", "%s hides %s", member, copy);
        } else if (last != null
            && !last.hub.hasLostDataSince(last.first)
            && shows(member, copy.docId(), Applications.READER) != last.isGranted) {
          verdict.fail("a right does not arrive", "%s ignores %s for %s", member, last, copy);
        }
      }
    }
  }
}
