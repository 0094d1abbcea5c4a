package io.defradb.cli.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.defradb.cli.command.Call;
import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Console;
import io.defradb.document.JsonValueReader;
import io.defradb.error.DefraException;
import io.defradb.text.TextEncoding;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the JSON documents given to {@code defradb client collection create} from a file, the
 * standard input or an argument. The input is one object, an array of objects, or several objects
 * that follow each other.
 */
final class DocumentArguments implements AutoCloseable {
  /** The limits of a single request, in documents and bytes. */
  private static final int DOCUMENTS_MAX = 30_000;

  private static final int BYTES_MAX = 8 << 20;

  /** The limit for UTF-16, which is decoded in memory as a whole. */
  private static final int UTF_16_BYTES_MAX = 32 << 20;

  private static final Pattern EMPTY_LIST = Pattern.compile("\\s*\\[\\s*]\\s*");

  private final String name;
  private final InputStream in;
  private final byte @Nullable [] small;
  private final JsonValueReader values;

  private DocumentArguments(String name, InputStream in) throws IOException {
    this.name = name;
    byte[] first;
    try {
      first = in.readNBytes(BYTES_MAX + 1);
    } catch (IOException unread) {
      in.close();
      throw Console.unreadable(name, unread);
    }
    boolean isLong = first.length > BYTES_MAX;
    byte[] text = isLong ? begun(name, first, in) : JsonBody.utf8(Console.decoded(name, first));
    this.small = isLong ? null : request(name, text);
    this.in = new SequenceInputStream(new ByteArrayInputStream(text), in);
    this.values = new JsonValueReader(this.in);
  }

  /**
   * Returns the beginning of a long UTF-8 text without its byte order mark. A text in UTF-16 is
   * returned as a whole, read from {@code rest}.
   */
  private static byte[] begun(String name, byte[] first, InputStream rest) throws IOException {
    if (TextEncoding.of(first).charset().equals(UTF_8)) {
      return TextEncoding.toUncheckedUtf8(first);
    }
    byte[] more = rest.readNBytes(UTF_16_BYTES_MAX - first.length + 1);
    if (first.length + more.length > UTF_16_BYTES_MAX) {
      throw new CommandException(name + " is too long for UTF-16: save it as UTF-8");
    }
    byte[] whole = Arrays.copyOf(first, first.length + more.length);
    System.arraycopy(more, 0, whole, first.length, more.length);
    return JsonBody.utf8(Console.decoded(name, whole));
  }

  static DocumentArguments of(Call call) throws IOException {
    String file = call.file(0, "file").orElse(null);
    if (file != null) {
      return new DocumentArguments(file, call.console().openFile(file));
    }
    if (call.arguments().isEmpty()) {
      throw new CommandException("document or file must be defined");
    }
    return call.arguments().getFirst().equals("-")
        ? new DocumentArguments("standard input", call.console().in())
        : new DocumentArguments(
            "document", new ByteArrayInputStream(JsonBody.utf8(call.argument(0).orElseThrow())));
  }

  /**
   * Returns the body of a single request with all documents; {@code null} if there are too many.
   */
  byte @Nullable [] small() {
    return small;
  }

  /** Returns the next document's JSON text; {@code null} after the last one. */
  byte @Nullable [] next() {
    try {
      return values.next();
    } catch (IOException unread) {
      throw Console.unreadable(name, unread);
    } catch (DefraException broken) {
      throw new CommandException(name + ": " + broken.getMessage(), broken);
    }
  }

  /** Returns the line in which the last document begins, from 1. */
  int line() {
    return values.line();
  }

  private static byte @Nullable [] request(String name, byte[] body) throws IOException {
    if (body.length < 100 && EMPTY_LIST.matcher(new String(body, UTF_8)).matches()) {
      return JsonBody.utf8("null"); // as the Go node's command; a node accepts [], too
    }
    var values = new JsonValueReader(new ByteArrayInputStream(body));
    var array = new DocumentBatch(1);
    boolean isSequence = true;
    try {
      for (byte[] next = values.next(); next != null; next = values.next()) {
        isSequence &=
            !values.isArray() && (next[0] == '{' || (array.count() > 0 && values.line() > 1));
        array.add(next, values.line());
      }
    } catch (DefraException broken) {
      if (isSequence && array.count() > 0) { // the node would blame the second document
        throw new CommandException(name + ": " + broken.getMessage(), broken);
      }
      return body; // the node reports the error
    }
    int count = array.count();
    return count > DOCUMENTS_MAX ? null : isSequence && count > 1 ? array.finish() : body;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
