module app {
  requires defradb.database;
}
