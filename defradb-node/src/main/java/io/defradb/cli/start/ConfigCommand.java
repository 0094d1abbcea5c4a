package io.defradb.cli.start;

import io.defradb.cli.command.Arguments;
import io.defradb.cli.command.Call;
import io.defradb.cli.command.Command;
import io.defradb.heap.HeapLimits;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The CLI command {@code defradb config}, which prints the size limits for requests, queries and
 * transactions that a node derives from the current JVM heap size.
 */
public final class ConfigCommand {
  private static final int MIB = 1 << 20;

  private ConfigCommand() {}

  public static Command command() {
    return Command.named("config", "Show what a node with this heap accepts", ConfigCommand::run)
        .taking(Arguments.none());
  }

  private static void run(Call call) {
    bounds(HeapLimits.ofProcess())
        .forEach((what, bound) -> call.console().out().printf("%-34s%s%n", what, bound));
  }

  /** Returns the limits by name, in the order of the manual. */
  static Map<String, String> bounds(HeapLimits heap) {
    var bounds = new LinkedHashMap<String, String>();
    bounds.put("heap", mebibytes(heap.heapBytes()));
    bounds.put("all requests together", mebibytes(heap.requestBytes()));
    bounds.put("body of a request", mebibytes(heap.bodyBytesMax()));
    bounds.put("text value", mebibytes(heap.valueBytesMax()));
    bounds.put("memory of a query", mebibytes(heap.queryBytesMax()));
    bounds.put("answer of a query", mebibytes(heap.answerBytesMax()));
    bounds.put("transaction, in memory", mebibytes(heap.transactionBytesInMemory()));
    bounds.put("transaction, with --store memory", mebibytes(heap.transactionBytesMax()));
    bounds.put(
        "changes of a transaction",
        String.format(Locale.ROOT, "%,d", heap.transactionChangesMax()));
    return bounds;
  }

  private static String mebibytes(long bytes) {
    return bytes / MIB + " MiB";
  }
}
