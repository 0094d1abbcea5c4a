package io.defradb.db.order;

/** Defines the entries of one list of sorted runs. */
interface Order {
  /** Returns the name of the manifest, which consists of all that the entries depend on. */
  String id();
}
