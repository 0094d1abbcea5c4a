package io.defradb.backup;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.tar.TarUtils;
import org.jspecify.annotations.Nullable;

/**
 * Reads a tar archive strictly: Commons Compress alone ignores checksums, and accepts an archive
 * that ends between two entries. The methods throw a {@link DefraException} with CORRUPT if the
 * archive is damaged or truncated.
 */
public final class TarReader extends TarArchiveInputStream {
  /** The types of entries with long names and pax headers, which the library reads into memory. */
  private static final String METADATA_TYPES = "KLXgx";

  private static final int METADATA_BYTES_MAX = 64 << 10;
  private static final int SIZE_OFFSET = 124;
  private static final int TYPE_OFFSET = 156;

  public TarReader(InputStream archive) {
    super(archive, StandardCharsets.UTF_8.name());
    in =
        new FilterInputStream(archive) {
          @Override
          public int read(byte[] bytes, int offset, int length) throws IOException {
            int count = super.read(bytes, offset, length);
            if (count < 0 && !isAtEOF()) {
              throw corrupt("truncated");
            }
            return count;
          }
        };
  }

  /** Returns whether the first bytes of a file, read as ISO 8859-1, are those of an archive. */
  public static boolean isArchive(String head) {
    return matches(head.getBytes(StandardCharsets.ISO_8859_1), head.length());
  }

  /**
   * Skips the rest of the current entry, and returns the name of the next; {@code null} = the end.
   */
  public @Nullable String nextName() throws IOException {
    TarArchiveEntry entry = getNextEntry();
    return entry == null ? null : entry.getName().replaceFirst("^\\./", "");
  }

  @Override
  protected byte[] readRecord() throws IOException {
    byte[] header = super.readRecord();
    if (!isAtEOF() && !isEOFRecord(header) && !isValid(header)) {
      throw corrupt("damaged");
    }
    return header;
  }

  private static boolean isValid(byte[] header) {
    try {
      return TarUtils.verifyCheckSum(header)
          && (METADATA_TYPES.indexOf(header[TYPE_OFFSET]) < 0
              || TarUtils.parseOctalOrBinary(header, SIZE_OFFSET, TarConstants.SIZELEN)
                  <= METADATA_BYTES_MAX);
    } catch (IllegalArgumentException notANumber) {
      return false;
    }
  }

  static DefraException corrupt(String state) {
    return new DefraException(ErrorCode.CORRUPT, "the input is not a backup, or is " + state);
  }
}
