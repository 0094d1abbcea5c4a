import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.objects.Id;
import io.defradb.objects.ToMany;
import io.defradb.objects.ToOne;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Scanner;
import java.util.stream.Stream;

/**
 * Version 2 of {@code Inspections} adds inspectors and notes. It syncs with version 1, and opens
 * its folder.
 */
public class InspectionsV2 {
  record Inspector(@Id String name, ToMany<Inspection> inspections) {}

  record Inspection(
      @Id String site,
      Instant at,
      BigDecimal cost,
      String status,
      ToOne<Inspector> inspector,
      List<String> notes) {
    Inspection {
      notes = notes == null ? List.of() : notes; // version 1 has no notes
    }

    Inspection withStatus(String next) {
      return new Inspection(site, at, cost, next, inspector, notes);
    }

    Inspection withInspector(String name) {
      return new Inspection(site, at, cost, status, ToOne.withId(name), notes);
    }

    Inspection withNote(String note) {
      var all = Stream.concat(notes.stream(), Stream.of(note)).toList();
      return new Inspection(site, at, cost, status, inspector, all);
    }
  }

  public static void main(String[] args) throws InterruptedException {
    var out = System.out;
    try (var db = EmbeddedDatabase.open(Path.of(args[0]))) {
      var all = db.collection(Inspection.class);
      var inspectors = db.collection(Inspector.class);
      inspectors.include(Inspector::inspections).watch(out::println);
      all.mergeConflicts(c -> out.println("conflict: kept " + c.kept() + ", lost " + c.lost()));
      var sync = db.sync().with(args[1]).pushAndPull(all, inspectors).start();
      sync.onStatus(s -> out.println(s.state() + ", pending " + s.pending() + " " + s.problems()));
      for (var input = new Scanner(System.in); input.hasNextLine(); ) {
        String[] w = input.nextLine().split(" ", 3);
        switch (w[0]) {
          case "add" ->
              all.save(
                  new Inspection(w[1], Instant.now(), new BigDecimal(w[2]), "OPEN", null, null));
          case "set" -> all.update(w[1], i -> i.withStatus(w[2]));
          case "note" -> all.update(w[1], i -> i.withNote(w[2]));
          case "assign" -> {
            inspectors.save(new Inspector(w[2], ToMany.empty()));
            all.update(w[1], i -> i.withInspector(w[2]));
          }
          case "sync" -> sync.awaitSynced(Duration.ofMinutes(1));
          default -> out.println("commands: add, set, note SITE TEXT, assign SITE NAME, sync");
        }
        out.println("digest " + sync.digest(all.name()));
      }
    }
  }
}
