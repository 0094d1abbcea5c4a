package io.defradb.interop.operations;

import java.util.Random;

/** The stack of a run, with the actors that its operations share. */
record Scene(
    Stack stack,
    Schemas schemas,
    Workload workload,
    Judge judge,
    Operator operator,
    Random random) {
  static Scene on(Stack stack, Random random) {
    var schemas = new Schemas(stack.node().owner());
    var judge = new Judge(stack, schemas);
    return new Scene(
        stack,
        schemas,
        new Workload(stack.node(), schemas, random),
        judge,
        new Operator(stack, judge),
        random);
  }

  Dataset anyDataset() {
    return Dataset.values()[random.nextInt(Dataset.values().length)];
  }

  /** Writes, and waits until the tables equal the node. */
  void settle() throws Exception {
    workload.write();
    operator.awaitEquality();
  }
}
