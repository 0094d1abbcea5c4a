package io.defradb.simulation.feature;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.StaffPolicy;
import io.defradb.document.DocId;
import io.defradb.simulation.judge.Statuses;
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
import io.defradb.simulation.world.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Creates employees with a secret review. Only hubs, the creating device and the devices that were
 * granted the right may have its value, and at the end these must have it.
 */
public final class ProtectedFields implements Feature {
  private static final String EMPLOYEE = "Employee";
  private static final String REVIEW = "review";

  private final World world;
  private final Dice dice;
  private final List<Grant> grants = new ArrayList<>();

  private record Grant(Member hub, Duration time, DocId docId, Member device) {}

  public ProtectedFields(World world, Dice dice) {
    this.world = world;
    this.dice = dice;
  }

  @Override
  public void prepare() {
    Type employee = world.setup.add(EMPLOYEE, Flow.BOTH);
    employee.directive = StaffPolicy.LINK.replace("POLICY", "staff").replace('\'', '"');
    employee.fields.put(REVIEW, "String " + StaffPolicy.SECRET.replace('\'', '"'));
    employee.isShared = false;
    world.setup.policies.put("staff", StaffPolicy.POLICY);
  }

  @Override
  public void act() {
    Type employee = world.setup.type(EMPLOYEE);
    Member member = dice.any(world.running()).orElse(null);
    if (member == null) {
      return;
    }
    Copy copy = dice.any(employees(member)).orElse(null);
    if (copy != null && member.isHub) {
      dice.any(world.devices()).ifPresent(device -> grant(member, copy.docId(), device));
    } else {
      Map<String, Object> values = world.applications.fresh(member, employee, dice);
      values.put(REVIEW, "secret " + values.get(Type.STATE));
      world.applications.create(member, employee, values);
    }
  }

  private void grant(Member hub, DocId docId, Member device) {
    var auditor = new DocumentAccess.Relationship(docId.text(), "auditor", device.node.did());
    world.operator.attempt(
        "granting a right",
        () -> {
          hub.node.replica().relate(Applications.USER, EMPLOYEE, auditor);
          grants.add(new Grant(hub, world.now(), docId, device));
          world.trace.note("%s lets %s read the review of %s", hub, device, Ledger.brief(docId));
        });
  }

  private static Stream<Copy> employees(Member member) {
    return member.copies().values().stream().filter(copy -> copy.type().name.equals(EMPLOYEE));
  }

  private Write create(Copy copy) {
    return world.ledger.writes(copy.docId()).get(0);
  }

  private Stream<Grant> grants(Member device, Copy copy) {
    return grants.stream().filter(it -> it.device == device && it.docId.equals(copy.docId()));
  }

  @Override
  public void observe() {
    for (Member device : world.running().filter(member -> !member.isHub).toList()) {
      for (Copy copy : employees(device).toList()) {
        if (copy.values().containsKey(REVIEW)
            && create(copy).author() != device
            && grants(device, copy).findAny().isEmpty()) {
          throw new Violation("a protected value has leaked", device + " has " + copy);
        }
      }
    }
  }

  @Override
  public void judge(Verdict verdict) {
    for (Member member : world.active().toList()) {
      for (Copy copy : employees(member).toList()) {
        Write create = create(copy);
        boolean isEntitled =
            member.isHub || grants(member, copy).anyMatch(it -> !it.hub.hasLost(it.time));
        if (!isEntitled || create.values().get(REVIEW).equals(copy.values().get(REVIEW))) {
          continue;
        }
        if (world.active().anyMatch(other -> hasReview(other, copy.docId()))) {
          verdict.fail("a protected value does not arrive", "%s has %s", member, copy);
        } else {
          verdict.allowAlarm(copy.type(), copy.docId()); // the only key was on a disk that is gone
          if (member.isHub && !new Statuses(world).names(member, copy.type(), copy.docId())) {
            verdict.fail("a protected value is lost silently", "%s has %s", member, copy);
          }
        }
      }
    }
  }

  private static boolean hasReview(Member member, DocId docId) {
    return member.copy(docId).filter(copy -> copy.values().containsKey(REVIEW)).isPresent();
  }
}
