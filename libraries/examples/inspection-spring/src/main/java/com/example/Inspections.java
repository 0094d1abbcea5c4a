package com.example;

import io.defradb.embedded.sync.Sync;
import io.defradb.objects.Filters;
import io.defradb.objects.Id;
import io.defradb.objects.ObjectStore;
import io.defradb.objects.TypedCollection;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.Scanner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Records inspections offline and syncs them, as application.properties says. */
@SpringBootApplication
public class Inspections implements CommandLineRunner {
  record Inspection(@Id String site, Instant at, BigDecimal cost, String status) {}

  private final TypedCollection<Inspection> all;
  private final Sync sync;

  Inspections(ObjectStore store, Sync sync) {
    this.all = store.collection(Inspection.class);
    this.sync = sync;
    all.where(Filters.eq(Inspection::status, "OPEN")).watch(System.out::println);
    all.onConflict(c -> System.out.println("conflict: kept " + c.kept() + ", lost " + c.lost()));
    sync.onStatus(s -> System.out.println(s.state() + ", pending " + s.pending()));
  }

  public static void main(String[] args) {
    SpringApplication.run(Inspections.class, args).close();
  }

  @Override
  public void run(String... args) throws InterruptedException {
    for (var input = new Scanner(System.in); input.hasNextLine(); ) {
      String[] w = input.nextLine().split(" ");
      switch (w[0]) {
        case "add" -> all.save(new Inspection(w[1], Instant.now(), new BigDecimal(w[2]), "OPEN"));
        case "set" -> all.update(w[1], i -> new Inspection(i.site, i.at, i.cost, w[2]));
        case "sync" -> sync.awaitSynced(Duration.ofMinutes(1));
        default -> System.out.println("commands: add SITE COST, set SITE STATUS, sync");
      }
      System.out.println("digest " + sync.digest(all.name()));
    }
  }
}
