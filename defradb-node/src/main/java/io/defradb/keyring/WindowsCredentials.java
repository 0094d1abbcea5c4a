package io.defradb.keyring;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import com.sun.jna.Structure;
import com.sun.jna.WString;
import com.sun.jna.ptr.IntByReference;
import com.sun.jna.ptr.PointerByReference;
import com.sun.jna.win32.StdCallLibrary;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores passwords in the Windows Credential Manager, as generic credentials with the target {@code
 * <service>:<name>}.
 */
final class WindowsCredentials implements CredentialStore {
  private static final int TYPE_GENERIC = 1;
  private static final int PERSIST_LOCAL_MACHINE = 2;
  private static final int BLOB_BYTES_MAX = 2560;
  private static final int ERROR_NOT_FOUND = 1168;
  private static final int ERROR_NO_SUCH_LOGON_SESSION = 1312;

  /** The functions of {@code wincred.h}. */
  interface Advapi32 extends StdCallLibrary {
    boolean CredReadW(WString target, int type, int flags, PointerByReference credential);

    boolean CredWriteW(Credential credential, int flags);

    boolean CredDeleteW(WString target, int type, int flags);

    boolean CredEnumerateW(
        WString filter, int flags, IntByReference count, PointerByReference credentials);

    void CredFree(Pointer buffer);
  }

  /** The structure {@code CREDENTIALW}. JNA needs public fields. */
  @Structure.FieldOrder({
    "flags",
    "type",
    "target",
    "comment",
    "lastWritten",
    "blobBytes",
    "blob",
    "persist",
    "attributeCount",
    "attributes",
    "alias",
    "user"
  })
  public static final class Credential extends Structure {
    public int flags;
    public int type;
    public @Nullable WString target;
    public @Nullable WString comment;
    public long lastWritten;
    public int blobBytes;
    public @Nullable Pointer blob;
    public int persist;
    public int attributeCount;
    public @Nullable Pointer attributes;
    public @Nullable WString alias;
    public @Nullable WString user;

    public Credential() {}

    Credential(Pointer memory) {
      super(memory);
      read();
    }
  }

  private final Advapi32 windows = Native.load("Advapi32", Advapi32.class);
  private final String prefix;

  WindowsCredentials(String service) {
    this.prefix = service + ":";
  }

  @Override
  public Optional<String> read(String name) throws IOException {
    var found = new PointerByReference();
    if (!isFound(windows.CredReadW(new WString(prefix + name), TYPE_GENERIC, 0, found))) {
      return Optional.empty();
    }
    try {
      var credential = new Credential(found.getValue());
      Pointer blob = credential.blob;
      return Optional.of(
          blob == null
              ? ""
              : new String(blob.getByteArray(0, credential.blobBytes), StandardCharsets.UTF_8));
    } finally {
      windows.CredFree(found.getValue());
    }
  }

  @Override
  public void write(String name, String password) throws IOException {
    byte[] bytes = password.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > BLOB_BYTES_MAX) {
      throw new IOException("the key is too large for the Credential Manager");
    }
    try (var blob = new Memory(BLOB_BYTES_MAX)) {
      blob.write(0, bytes, 0, bytes.length);
      var credential = new Credential();
      credential.type = TYPE_GENERIC;
      credential.target = new WString(prefix + name);
      credential.user = new WString(name);
      credential.blob = blob;
      credential.blobBytes = bytes.length;
      credential.persist = PERSIST_LOCAL_MACHINE;
      if (!windows.CredWriteW(credential, 0)) {
        throw lastError();
      }
    }
  }

  @Override
  public void delete(String name) throws IOException {
    isFound(windows.CredDeleteW(new WString(prefix + name), TYPE_GENERIC, 0));
  }

  @Override
  public List<String> names() throws IOException {
    var count = new IntByReference();
    var found = new PointerByReference();
    if (!isFound(windows.CredEnumerateW(new WString(prefix + "*"), 0, count, found))) {
      return List.of();
    }
    try {
      return Stream.of(found.getValue().getPointerArray(0, count.getValue()))
          .map(Credential::new)
          .filter(credential -> credential.type == TYPE_GENERIC)
          .map(credential -> String.valueOf(credential.target).substring(prefix.length()))
          .toList();
    } finally {
      windows.CredFree(found.getValue());
    }
  }

  /** Returns false if the last call has found no credential, and throws for other errors. */
  private static boolean isFound(boolean hasSucceeded) throws IOException {
    if (!hasSucceeded && Native.getLastError() != ERROR_NOT_FOUND) {
      throw lastError();
    }
    return hasSucceeded;
  }

  private static IOException lastError() {
    int code = Native.getLastError();
    return new IOException(
        code == ERROR_NO_SUCH_LOGON_SESSION
            ? "this logon session has no Credential Manager; use --keyring-backend file"
            : "the Credential Manager failed with Windows error " + code);
  }
}
