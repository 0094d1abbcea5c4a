package io.defradb.db.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.util.random.RandomGenerator;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A temporary file for an export on its way to or from a client. It is encrypted with a key that
 * exists only in memory, and disappears when it is closed or the process ends. For one thread at a
 * time.
 */
public final class Spool extends OutputStream {
  /** The disk may be that of the store, which must not get full. */
  private static final long FREE_BYTES_MIN = 128L << 20;

  private final Path folder;
  private final FileChannel file;
  private final SecretKeySpec key;
  private final Cipher encryption;
  private long size;

  /**
   * Creates an empty file.
   *
   * @param random a cryptographic source
   */
  public Spool(Path folder, RandomGenerator random) throws IOException {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    this.folder = folder;
    this.key = new SecretKeySpec(secret, "AES");
    this.encryption = cipher();
    this.file =
        FileChannel.open(
            Files.createTempFile(folder, "transfer", null),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  /** Returns a cipher for both directions. The counter starts at 0, because the key is new. */
  private Cipher cipher() {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      cipher.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(new byte[16]));
      return cipher;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  public long size() {
    return size;
  }

  @Override
  public void write(int octet) throws IOException {
    write(new byte[] {(byte) octet}, 0, 1);
  }

  /** Appends bytes. After a failure, the file can only be closed. */
  @Override
  public void write(byte[] bytes, int from, int count) throws IOException {
    if (folder.toFile().getUsableSpace() - count < FREE_BYTES_MIN) {
      throw new IOException("the disk has too little free space");
    }
    for (int done = 0; done < count; ) { // large writes would allocate large native buffers
      int length = Math.min(count - done, 1 << 16);
      var part = ByteBuffer.wrap(encryption.update(bytes, from + done, length));
      while (part.hasRemaining()) {
        size += file.write(part);
      }
      done += length;
    }
  }

  /** Reads the content from its beginning. Closing the stream leaves the file open. */
  public InputStream open() {
    Cipher decryption = cipher();
    return new InputStream() {
      private long position;

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] bytes, int from, int count) throws IOException {
        int read = file.read(ByteBuffer.wrap(bytes, from, Math.min(count, 1 << 16)), position);
        if (read > 0) {
          position += read;
          System.arraycopy(decryption.update(bytes, from, read), 0, bytes, from, read);
        }
        return read;
      }
    };
  }

  @Override
  public void close() {
    try {
      file.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
