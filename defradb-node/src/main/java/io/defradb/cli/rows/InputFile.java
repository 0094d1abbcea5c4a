package io.defradb.cli.rows;

import io.defradb.cli.command.CommandException;
import io.defradb.cli.command.Console;
import io.defradb.error.FileReason;
import io.defradb.file.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.zip.GZIPInputStream;

/**
 * The bytes of a file or a pipe, which can be read several times. A pipe is first copied to a
 * temporary file. Gzip is recognized by the content, and decompressed.
 */
public final class InputFile implements Closeable {
  private static final int BUFFER_BYTES = 1 << 16;

  private final String name;
  private final FileChannel channel;
  private final long size;

  private InputFile(String name, FileChannel channel) throws IOException {
    this.name = name;
    this.channel = channel;
    this.size = channel.size();
  }

  /** Opens a file; {@code -} is the standard input. */
  public static InputFile open(Console console, String file) throws IOException {
    if (file.equals("-")) {
      return copy("standard input", console.in());
    }
    Path path = console.folder().resolve(file);
    try {
      if (Files.isRegularFile(path)) {
        return new InputFile(file, FileChannel.open(path));
      }
      try (InputStream pipe = Files.newInputStream(path)) {
        return copy(file, pipe);
      }
    } catch (IOException e) {
      throw Console.unreadable(file, e);
    }
  }

  private static InputFile copy(String name, InputStream pipe) throws IOException {
    FileChannel copy = PrivateFiles.openTemporary();
    try {
      pipe.transferTo(Channels.newOutputStream(copy));
      return new InputFile(name, copy);
    } catch (IOException e) {
      copy.close();
      throw new CommandException("copy " + name + " to a temporary file: " + FileReason.of(e), e);
    }
  }

  /** Returns the name for messages. */
  public String name() {
    return name;
  }

  /** Adds the decompressed content to a digest. */
  public void addTo(MessageDigest digest) throws IOException {
    try (InputStream content = new DigestInputStream(content(), digest)) {
      content.transferTo(OutputStream.nullOutputStream());
    }
  }

  /** Returns the decompressed content from its beginning. The stream supports marks. */
  InputStream content() throws IOException {
    var stored = new BufferedInputStream(new StoredBytes(), BUFFER_BYTES);
    stored.mark(2);
    boolean isGzip = stored.read() == 0x1f && stored.read() == 0x8b;
    stored.reset();
    return isGzip ? new BufferedInputStream(new GZIPInputStream(stored, BUFFER_BYTES)) : stored;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }

  /** Reads the bytes that the file had when it was opened, with a position of its own. */
  private final class StoredBytes extends InputStream {
    private long position;

    @Override
    public int read() throws IOException {
      var one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (position == size) {
        return -1;
      }
      int count =
          channel.read(ByteBuffer.wrap(bytes, offset, Math.min(length, available())), position);
      if (count < 0) {
        throw new IOException("the file became shorter during the import");
      }
      position += count;
      return count;
    }

    @Override
    public int available() {
      return (int) Math.min(size - position, Integer.MAX_VALUE);
    }
  }
}
