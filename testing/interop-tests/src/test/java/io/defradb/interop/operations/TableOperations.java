package io.defradb.interop.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;

/** Sends records that do not fit their table, and has PyIceberg maintain the tables. */
final class TableOperations {
  private static final String ENCODING = "binary.handling.mode";
  private static final String TOLERANCE = "errors.tolerance";
  private static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name";

  private final Scene scene;
  private final Stack stack;

  TableOperations(Scene scene) {
    this.scene = scene;
    this.stack = scene.stack();
  }

  Map<String, Operation> byName() {
    return Map.of(
        "replace-column",
        this::replaceColumn,
        "skip-misfits",
        this::skipMisfits,
        "expire",
        this::expire,
        "compact",
        this::compact);
  }

  /** Gives a field another encoding on purpose. */
  private void replaceColumn() throws Exception {
    assertThat(sendMisfits()).contains("rename or drop the column photo", "execute-snapshot");
    stack.tables().retireColumn(Dataset.CUSTOMER, "photo");
    stack.sink().restart();
    stack.topics().signalSnapshot(Dataset.CUSTOMER);
  }

  /** Gives a field another encoding by mistake. */
  private void skipMisfits() throws Exception {
    assertThat(sendMisfits()).contains(TOLERANCE + "=all", DEAD_LETTERS);
    switchEncoding();
    stack
        .sink()
        .set(
            Map.of(
                TOLERANCE,
                "all",
                DEAD_LETTERS,
                "dead-letters",
                "errors.deadletterqueue.topic.replication.factor",
                "1"));
    stack.topics().signalSnapshot(Dataset.CUSTOMER);
    scene.settle();
    stack.sink().unset(TOLERANCE, DEAD_LETTERS);
  }

  /** Returns the stack trace of the task that has rejected a photo. */
  private String sendMisfits() throws Exception {
    switchEncoding();
    scene.workload().write();
    String trace = scene.operator().awaitStop(stack.sink());
    assertThat(trace)
        .contains(
            Dataset.CUSTOMER.topic(), "document bae-", "the field photo arrives in the encoding");
    return trace;
  }

  private void switchEncoding() {
    boolean isBase64 = "base64".equals(stack.source().settings().get(ENCODING));
    stack.source().set(Map.of(ENCODING, isBase64 ? "hex" : "base64"));
  }

  private void expire() throws Exception {
    scene.workload().write();
    scene.operator().expectForeignFiles();
    stack.tables().expireByPyIceberg();
  }

  /** Leaves no snapshot that the connector has written. */
  private void compact() throws Exception {
    scene.workload().write();
    stack.sink().stop();
    scene.operator().expectForeignFiles();
    stack.tables().compactAndExpireByPyIceberg();
    stack.sink().resume();
  }
}
