import static io.defradb.objects.Filters.eq;

import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.objects.Id;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Scanner;

/** Records inspections offline and syncs them. The arguments are a folder and a hub's address. */
public class Inspections {
  record Inspection(@Id String site, Instant at, BigDecimal cost, String status) {}

  public static void main(String[] args) throws InterruptedException {
    var out = System.out;
    try (var db = EmbeddedDatabase.open(Path.of(args[0]))) {
      var all = db.collection(Inspection.class);
      all.where(eq(Inspection::status, "OPEN")).orderBy(Inspection::at).watch(out::println);
      all.onConflict(c -> out.println("conflict: kept " + c.kept() + ", lost " + c.lost()));
      var sync = db.sync().with(args[1]).pushAndPull(all).start();
      sync.onStatus(s -> out.println(s.state() + ", pending " + s.pending() + " " + s.problems()));
      for (var input = new Scanner(System.in); input.hasNextLine(); ) {
        String[] w = input.nextLine().split(" ");
        switch (w[0]) {
          case "add" -> all.save(new Inspection(w[1], Instant.now(), new BigDecimal(w[2]), "OPEN"));
          case "set" -> all.update(w[1], i -> new Inspection(i.site, i.at, i.cost, w[2]));
          case "sync" -> sync.awaitSynced(Duration.ofMinutes(1));
          default -> out.println("commands: add SITE COST, set SITE STATUS, sync");
        }
        out.println("digest " + sync.digest(all.name()));
      }
    }
  }
}
