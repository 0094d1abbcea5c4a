package io.defradb.simulation.judge;

import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Reason;
import io.defradb.document.DocId;
import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.Write;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Collects what is wrong with a world whose faults have ended. */
public final class Verdict {
  private static final Set<String> DELETIONS =
      Set.of(Reason.DELETED_ID.label(), Reason.DELETED_DOCUMENT.label());

  private final List<Violation> violations = new ArrayList<>();
  private final Map<String, Set<String>> troubled = new HashMap<>();
  private final Map<String, Set<String>> harmed = new HashMap<>();
  private final List<Allowance> allowances = new ArrayList<>();
  private final Set<String> sharedKeys = new HashSet<>();
  private final Set<Member> blocked = new HashSet<>();
  private final Set<Member> outdated = new HashSet<>();
  private final List<Write> missing = new ArrayList<>();

  /** An alarm that only one member may have about a write, and only for some reasons. */
  private record Allowance(Member member, Write write, Set<String> reasons) {}

  public void fail(String rule, String format, Object... arguments) {
    violations.add(new Violation(rule, format.formatted(arguments)));
  }

  /** Notes that an account may name a document, because one of its writes has had no effect. */
  public void allowAlarm(Type type, DocId docId) {
    allowDoubt(type, docId);
    addHarmed(type, docId);
  }

  /** Notes a document that counts as a real loss. */
  void addHarmed(Type type, DocId docId) {
    harmed.computeIfAbsent(type.name, any -> new HashSet<>()).add(docId.text());
  }

  /** Notes that a member cannot tell whether a write of a document has had its effect. */
  public void allowDoubt(Type type, DocId docId) {
    troubled.computeIfAbsent(type.name, any -> new HashSet<>()).add(docId.text());
  }

  /** Returns whether a document of an entry has a write without an effect. */
  boolean isHarmed(AccountEntry entry) {
    Set<String> docIds = harmed.getOrDefault(entry.collection(), Set.of());
    return entry.samples().isEmpty()
        ? isAnyHarmed()
        : entry.samples().stream().anyMatch(docIds::contains);
  }

  boolean isAnyHarmed() {
    return !harmed.isEmpty();
  }

  /** Notes that the author of a write may report that a deletion has hidden it. */
  void allowDeletionAlarm(Write write) {
    allowances.add(new Allowance(write.author(), write, DELETIONS));
  }

  /** Notes that a member may report that no keeper has the commit of a write. */
  void allowKeeperAlarm(Member member, Write write) {
    allowances.add(new Allowance(member, write, Set.of(Reason.KEEPER_LOST.label())));
  }

  boolean isAlarmAllowed(Member member, AccountEntry entry) {
    Set<String> docIds = new HashSet<>(troubled.getOrDefault(entry.collection(), Set.of()));
    allowances.stream()
        .filter(it -> it.member == member && it.reasons.contains(entry.reason()))
        .filter(it -> it.write.type().name.equals(entry.collection()))
        .forEach(it -> docIds.add(it.write.docId().text()));
    // A restored device keeps its reported losses, also if the backup has brought the writes back.
    List<AccountEntry> earlier = member.taken.entriesLike(entry).toList();
    earlier.forEach(it -> docIds.addAll(it.samples()));
    long unnamed =
        earlier.stream().mapToLong(it -> it.count() - it.samples().size()).max().orElse(0);
    return entry.count() <= docIds.size() + unnamed && docIds.containsAll(entry.samples());
  }

  /** Returns whether a member's check may repeat that no keeper has the commit of a write. */
  boolean isKeeperAlarmAllowed(String member, String docId) {
    return allowances.stream()
        .filter(it -> it.member.name.equals(member) && it.write.docId().text().equals(docId))
        .anyMatch(it -> it.reasons.contains(Reason.KEEPER_LOST.label()));
  }

  /** Notes a document that shares its key with another document, as the status says. */
  public void allowSharedKey(Copy copy) {
    allowAlarm(copy.type(), copy.docId());
    sharedKeys.add(copy.type().name + " " + copy.docId());
  }

  /** Returns whether a document, named by its collection and DocID, shares its key. */
  public boolean isKeyShared(String subject) {
    return sharedKeys.contains(subject);
  }

  boolean isAlarmAllowed(String collection, String docId) {
    return troubled.getOrDefault(collection, Set.of()).contains(docId);
  }

  /**
   * Notes that a member has a write that stays pending, because the hubs have forgotten its base.
   */
  void allowPending(Member member) {
    blocked.add(member);
  }

  boolean isPendingAllowed(Member member) {
    return blocked.contains(member);
  }

  /** Notes that a device rightly reports a document whose move no hub can send to it. */
  void allowOutdated(Member device, Copy copy) {
    outdated.add(device);
    allowAlarm(copy.type(), copy.docId());
  }

  boolean isOutdated(Member device) {
    return outdated.contains(device);
  }

  /** Notes a write that the hubs lack, and that its author knows of. */
  void addMissing(Write write) {
    missing.add(write);
  }

  List<Write> missing() {
    return missing;
  }

  boolean isAnyAlarmAllowed() {
    return !troubled.isEmpty();
  }

  public List<Violation> violations() {
    return violations;
  }
}
