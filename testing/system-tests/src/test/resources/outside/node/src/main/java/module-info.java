module app {
  requires defradb.client;
  requires defradb.node;
  requires defradb.objects;
  requires java.net.http;

  opens app;
}
