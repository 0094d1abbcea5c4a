package io.defradb.benchmarks.embedded;

import io.defradb.objects.Id;

/** The object that every database stores. */
record Person(@Id String id, String name, int age, double score, long sent) {
  static Person of(int n) {
    return new Person(id(n), "Name of " + Long.toString(n * 31L, 36), n % 100, n % 1000 + 0.25, 0);
  }

  static String id(int n) {
    return "person-" + (100_000_000 + n);
  }
}
