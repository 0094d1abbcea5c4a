package io.defradb.mqtt;

import io.defradb.db.Database;
import io.defradb.db.account.AccountStore;
import io.defradb.db.merge.Replica;
import io.defradb.db.write.WriteRandom;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** A database in memory, with short forms of its content. */
final class Site {
  private final Replica replica;

  Site(String sdl) {
    replica = new Replica(sdl, WriteRandom.of(new Random(1)), null);
  }

  Database database() {
    return replica.database();
  }

  /** Returns some fields of each document as a JSON array. */
  List<String> values(String type, String... fields) {
    return replica.state().get(type).stream()
        .map(
            document ->
                Arrays.stream(fields)
                    .map(name -> document.get(name).toString())
                    .collect(Collectors.joining(",", "[", "]")))
        .toList();
  }

  /** Returns the reason and the count of each entry. */
  List<String> account() {
    return database().read(it -> new AccountStore(it).entries()).stream()
        .map(entry -> entry.reason() + " " + entry.count())
        .toList();
  }

  void setFull(String type, boolean isFull) {
    replica
        .storeDatabase()
        .sizeLimits()
        .set(replica.collectionId(type), isFull ? "it is full" : "", false);
  }
}
