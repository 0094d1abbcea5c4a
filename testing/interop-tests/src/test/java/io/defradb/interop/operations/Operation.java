package io.defradb.interop.operations;

/**
 * A routine operation or an accident, together with the manual's remedy. It begins when the tables
 * equal the node, and they must do so again after it.
 */
interface Operation {
  void run() throws Exception;
}
