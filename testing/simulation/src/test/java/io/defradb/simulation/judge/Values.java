package io.defradb.simulation.judge;

import io.defradb.simulation.world.Copy;
import io.defradb.simulation.world.Member;
import io.defradb.simulation.world.Type;
import io.defradb.simulation.world.Violation;
import io.defradb.simulation.world.World;
import io.defradb.simulation.world.Write;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Checks the documents of a running node against the writes that they contain, at any moment. */
record Values(World world) {
  void check(Member member) {
    for (Copy copy : member.copies().values()) {
      if (member.journal().erased().contains(copy.docId())) {
        throw new Violation("an erased document has returned", member + " has " + copy);
      }
      if (!mayHave(member, copy)) {
        throw new Violation("a document has leaked outside the flows", member + " has " + copy);
      }
      List<Write> writes = world.ledger.below(copy.docId(), copy.heads());
      for (String counter : List.of(Type.COUNT, Type.LOAD)) {
        double sum = writes.stream().mapToDouble(write -> amount(write.values(), counter)).sum();
        if (!copy.isDeleted() && amount(copy.values(), counter) != sum) {
          throw new Violation(
              "a counter is wrong", "%s has %s, not %s = %s".formatted(member, copy, counter, sum));
        }
      }
    }
  }

  /** Returns the value of a counter. All amounts are eighths, so their sums are exact. */
  private static double amount(Map<String, Object> values, String counter) {
    return ((Number) values.getOrDefault(counter, 0)).doubleValue();
  }

  /** Returns whether a member has written a document, or a filter of its flows has selected it. */
  private boolean mayHave(Member member, Copy copy) {
    return member.isHub
        || copy.type().allFlows().anyMatch(flow -> !flow.isFiltered())
        || !Collections.disjoint(member.sites, world.ledger.sites(copy.docId()))
        || world.ledger.writes(copy.docId()).stream().anyMatch(write -> write.author() == member);
  }
}
