package io.defradb.distribution;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.spi.ToolProvider;

/** Runs a tool of the JDK, such as {@code jlink}, inside the process that builds a package. */
final class JdkTool {
  private JdkTool() {}

  /** Runs a tool and returns its output. Fails with that output if the tool fails. */
  static String run(String name, List<String> arguments) throws IOException {
    ToolProvider tool =
        ToolProvider.findFirst(name).orElseThrow(() -> new IOException("this JDK has no " + name));
    var output = new StringWriter();
    var writer = new PrintWriter(output);
    int code = tool.run(writer, writer, arguments.toArray(String[]::new));
    writer.flush();
    if (code != 0) {
      throw new IOException(name + " failed: " + output);
    }
    return output.toString();
  }
}
