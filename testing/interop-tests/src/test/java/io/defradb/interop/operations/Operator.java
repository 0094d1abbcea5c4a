package io.defradb.interop.operations;

import static io.defradb.interop.operations.Patience.eventually;
import static io.defradb.interop.operations.Patience.patiently;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;

/**
 * Watches the connectors. A task may stop only for a cause that an operation has created. Two of
 * these causes depend on the data and the timing, so this class applies their remedies itself.
 */
final class Operator {
  private static final Pattern SWEEP =
      Pattern.compile(
          "lake\\.customer has (\\d+) of (\\d+) rows that a complete snapshot of its node lacks"
              + ".* add (\\S+) to iceberg\\.tables\\.confirmed-sweeps");
  private static final Pattern FOREIGN_FILE =
      Pattern.compile("The file (\\S+) may have erased values");

  private final Stack stack;
  private final Judge judge;
  private final Set<String> confirmedSweeps = new TreeSet<>();
  private final Set<String> deletedFiles = new HashSet<>();
  private boolean hasLostDocuments;
  private boolean hasForeignFiles;

  Operator(Stack stack, Judge judge) {
    this.stack = stack;
    this.judge = judge;
  }

  /** Notes that customers are gone without deletes, so that the next sweep may be large. */
  void expectSweep() {
    hasLostDocuments = true;
  }

  /** Notes that another program has left files, which can stop any later erasure. */
  void expectForeignFiles() {
    hasForeignFiles = true;
  }

  /** Waits until the tables equal the node. */
  void awaitEquality() {
    watchUntil(judge::assertEqual);
    hasLostDocuments = false;
  }

  /** Waits for an assertion while both connectors run. */
  void watchUntil(ThrowingRunnable assertion) {
    eventually(() -> {
      requireRunning(stack.source());
      requireRunning(stack.sink());
      assertion.run();
    });
  }

  /** Waits until a task of a connector stops, and returns its stack trace. */
  String awaitStop(Connector connector) {
    String trace = patiently().until(connector::findFailure, Optional::isPresent).orElseThrow();
    report(trace);
    return trace;
  }

  private void requireRunning(Connector connector) throws IOException {
    Optional<String> failure = connector.findFailure();
    if (failure.isEmpty()) {
      return;
    }
    String trace = failure.get();
    report(trace);
    Matcher sweep = SWEEP.matcher(trace);
    if (hasLostDocuments
        && sweep.find()
        && isMajority(sweep)
        && confirmedSweeps.add(sweep.group(3))) {
      connector.set(Map.of("iceberg.tables.confirmed-sweeps", String.join(",", confirmedSweeps)));
    } else if (hasForeignFiles
        && trace.contains("unused files of other programs")
        && deleteListedFiles()) {
      connector.restart();
    } else {
      throw new IllegalStateException(
          "A task has stopped without a cause, or despite its remedy:\n" + trace);
    }
  }

  private static boolean isMajority(Matcher sweep) {
    return 2 * Integer.parseInt(sweep.group(1)) > Integer.parseInt(sweep.group(2));
  }

  /** Deletes the files that the worker's log names, and returns whether it has named new ones. */
  private boolean deleteListedFiles() throws IOException {
    stack.sink().stop();
    List<String> files =
        FOREIGN_FILE
            .matcher(stack.worker().log())
            .results()
            .map(it -> it.group(1))
            .filter(it -> !deletedFiles.contains(it))
            .distinct()
            .toList();
    files.forEach(stack.tables()::deleteFile);
    return deletedFiles.addAll(files);
  }

  private static void report(String trace) {
    List<String> messages = trace.lines().filter(line -> !line.startsWith("\t")).toList();
    System.out.println("  a task has stopped: " + messages.get(Math.min(1, messages.size() - 1)));
  }
}
