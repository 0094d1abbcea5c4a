package io.defradb.benchmarks.embedded;

import io.objectbox.Box;
import io.objectbox.BoxStore;
import io.objectbox.query.Query;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** A box of ObjectBox, which syncs every transaction to the disk. */
final class ObjectBoxPeople implements People {
  private final BoxStore store;
  private final Box<BoxedPerson> box;
  private final Query<BoxedPerson> byKey;

  ObjectBoxPeople(Path folder) {
    store = MyObjectBox.builder().directory(folder.toFile()).build();
    box = store.boxFor(BoxedPerson.class);
    byKey = box.query(BoxedPerson_.key.equal("")).build();
  }

  @Override
  public void save(List<Person> people) {
    box.put(
        people.stream()
            .map(it -> new BoxedPerson(0, it.id(), it.name(), it.age(), it.score(), it.sent()))
            .toList());
  }

  @Override
  public Person get(String id) {
    BoxedPerson found =
        Objects.requireNonNull(byKey.setParameter(BoxedPerson_.key, id).findFirst());
    return new Person(found.key, found.name, found.age, found.score, found.sent);
  }

  @Override
  public void close() {
    byKey.close();
    store.close();
  }
}
