package io.defradb.cli.command;

import io.defradb.text.ControlCharacters;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * An output stream that escapes control characters in the CLI's UTF-8 output, so that a printed
 * document or response cannot send escape sequences to the terminal. Line breaks and tabs stay. For
 * one thread at a time.
 */
final class TerminalEscapingStream extends FilterOutputStream {
  private final CharsetDecoder decoder =
      StandardCharsets.UTF_8
          .newDecoder()
          .onMalformedInput(CodingErrorAction.REPLACE)
          .onUnmappableCharacter(CodingErrorAction.REPLACE);

  private final Charset terminal;

  /** The first bytes of an incomplete character. */
  private ByteBuffer begun = ByteBuffer.allocate(0);

  /**
   * @param out receives text in the encoding of the terminal
   */
  TerminalEscapingStream(OutputStream out, Charset terminal) {
    super(out);
    this.terminal = terminal;
  }

  @Override
  public void write(int octet) throws IOException {
    write(new byte[] {(byte) octet}, 0, 1);
  }

  @Override
  public void write(byte[] octets, int offset, int length) throws IOException {
    ByteBuffer in = ByteBuffer.allocate(begun.remaining() + length);
    in.put(begun).put(octets, offset, length).flip();
    CharBuffer text = CharBuffer.allocate(in.remaining());
    decoder.decode(in, text, false);
    begun = in;
    byte[] shown = visible(text.flip()).getBytes(terminal);
    out.write(shown, 0, shown.length);
  }

  private static String visible(CharSequence text) {
    var visible = new StringBuilder(text.length() + 16);
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      boolean isLineEnd =
          c == '\n' || c == '\r' && i + 1 < text.length() && text.charAt(i + 1) == '\n';
      if (c == '\t' || isLineEnd || !ControlCharacters.contains(c)) {
        visible.append(c);
      } else {
        visible.append(ControlCharacters.escape(c));
      }
    }
    return visible.toString();
  }
}
