package io.defradb.benchmarks.embedded;

import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.objects.TypedCollection;
import java.nio.file.Path;
import java.util.List;

/** A typed collection without signatures and encryption. */
final class DefraPeople implements People {
  private final EmbeddedDatabase database;
  private final TypedCollection<Person> collection;

  DefraPeople(Path folder, boolean isSynced) {
    database = EmbeddedDatabase.builder().directory(folder).syncWrites(isSynced).open();
    collection = database.collection(Person.class);
  }

  @Override
  public void save(List<Person> people) {
    collection.saveAll(people);
  }

  @Override
  public Person get(String id) {
    return collection.get(id).orElseThrow();
  }

  @Override
  public void close() {
    database.close();
  }
}
