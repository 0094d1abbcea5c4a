package io.defradb.embedded;

import java.nio.file.Path;
import java.util.Map;

/** Creates documents until it is killed, and prints the DocID of each that is stored. */
final class KilledProgram {
  private KilledProgram() {}

  public static void main(String[] args) {
    EmbeddedDatabase database = EmbeddedDatabase.open(Path.of("data"));
    database.addSchema("type Reading { number: Int }");
    for (int i = 0; ; i++) {
      System.out.println(database.collection("Reading").create(Map.of("number", i)));
    }
  }
}
