package io.defradb.benchmarks.embedded;

import io.objectbox.annotation.ConflictStrategy;
import io.objectbox.annotation.Entity;
import io.objectbox.annotation.Id;
import io.objectbox.annotation.Unique;

/** A {@link Person} as an entity of ObjectBox, whose own ID must be a number. */
@Entity
public class BoxedPerson {
  @Id long id;

  @Unique(onConflict = ConflictStrategy.REPLACE)
  String key;

  String name;
  int age;
  double score;
  long sent;

  /** Creates an entity; the ID 0 makes it a new one. */
  public BoxedPerson(long id, String key, String name, int age, double score, long sent) {
    this.id = id;
    this.key = key;
    this.name = name;
    this.age = age;
    this.score = score;
    this.sent = sent;
  }
}
