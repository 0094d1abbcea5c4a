/** The embedded database. A program that requires it also reads the layers below it. */
open module defradb.database {
  requires transitive com.fasterxml.jackson.databind;
  requires transitive defradb.core;
  requires transitive defradb.engine;
  requires transitive defradb.model;
  requires transitive defradb.objects;
  requires transitive defradb.query;
  requires transitive defradb.storage;
  requires org.slf4j;

  exports io.defradb.embedded;
  exports io.defradb.embedded.spi;
  exports io.defradb.embedded.sync;

  uses io.defradb.embedded.spi.FleetProvider;
  uses io.defradb.embedded.spi.SyncProvider;
}
