package io.defradb.keyring;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.SymbolLookup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores passwords in the Windows Credential Manager, as generic credentials with the target {@code
 * <service>:<name>}. It calls the functions of {@code wincred.h} on 64-bit Windows.
 */
@SuppressWarnings("restricted") // the launcher enables native access
final class WindowsCredentials implements CredentialStore {
  private static final int TYPE_GENERIC = 1;
  private static final int PERSIST_LOCAL_MACHINE = 2;
  private static final int BLOB_BYTES_MAX = 2560;
  private static final int ERROR_NOT_FOUND = 1168;
  private static final int ERROR_NO_SUCH_LOGON_SESSION = 1312;
  private static final String LAST_ERROR = "GetLastError";

  /** The structure {@code CREDENTIALW}. */
  private static final StructLayout CREDENTIAL =
      MemoryLayout.structLayout(
          JAVA_INT.withName("Flags"),
          JAVA_INT.withName("Type"),
          ADDRESS.withName("TargetName"),
          ADDRESS.withName("Comment"),
          JAVA_LONG.withName("LastWritten"),
          JAVA_INT.withName("CredentialBlobSize"),
          MemoryLayout.paddingLayout(Integer.BYTES),
          ADDRESS.withName("CredentialBlob"),
          JAVA_INT.withName("Persist"),
          JAVA_INT.withName("AttributeCount"),
          ADDRESS.withName("Attributes"),
          ADDRESS.withName("TargetAlias"),
          ADDRESS.withName("UserName"));

  private final SymbolLookup library = SymbolLookup.libraryLookup("Advapi32", Arena.global());
  private final String prefix;

  WindowsCredentials(String service) {
    this.prefix = service + ":";
  }

  @Override
  public Optional<String> read(String name) throws IOException {
    try (var arena = Arena.ofConfined()) {
      MemorySegment found = arena.allocate(ADDRESS);
      if (!call(arena, "CredReadW", target(arena, name), TYPE_GENERIC, 0, found)) {
        return Optional.empty();
      }
      MemorySegment credential = owned(found, CREDENTIAL.byteSize(), arena);
      int bytes = credential.get(JAVA_INT, offset("CredentialBlobSize"));
      MemorySegment blob = credential.get(ADDRESS, offset("CredentialBlob")).reinterpret(bytes);
      return Optional.of(new String(blob.toArray(JAVA_BYTE), UTF_8));
    }
  }

  @Override
  public void write(String name, String password) throws IOException {
    byte[] bytes = password.getBytes(UTF_8);
    if (bytes.length > BLOB_BYTES_MAX) {
      throw new IOException("the key is too large for the Credential Manager");
    }
    try (var arena = Arena.ofConfined()) {
      MemorySegment credential = arena.allocate(CREDENTIAL);
      credential.set(JAVA_INT, offset("Type"), TYPE_GENERIC);
      credential.set(ADDRESS, offset("TargetName"), target(arena, name));
      credential.set(ADDRESS, offset("UserName"), arena.allocateFrom(name, UTF_16LE));
      credential.set(ADDRESS, offset("CredentialBlob"), arena.allocateFrom(JAVA_BYTE, bytes));
      credential.set(JAVA_INT, offset("CredentialBlobSize"), bytes.length);
      credential.set(JAVA_INT, offset("Persist"), PERSIST_LOCAL_MACHINE);
      if (!call(arena, "CredWriteW", credential, 0)) {
        throw failure(ERROR_NOT_FOUND);
      }
    }
  }

  @Override
  public void delete(String name) throws IOException {
    try (var arena = Arena.ofConfined()) {
      call(arena, "CredDeleteW", target(arena, name), TYPE_GENERIC, 0);
    }
  }

  @Override
  public List<String> names() throws IOException {
    try (var arena = Arena.ofConfined()) {
      MemorySegment found = arena.allocate(ADDRESS);
      MemorySegment foundCount = arena.allocate(JAVA_INT);
      if (!call(arena, "CredEnumerateW", target(arena, "*"), 0, foundCount, found)) {
        return List.of();
      }
      return owned(found, foundCount.get(JAVA_INT, 0) * ADDRESS.byteSize(), arena)
          .elements(ADDRESS)
          .map(pointer -> pointer.get(ADDRESS, 0).reinterpret(CREDENTIAL.byteSize()))
          .map(unaligned -> arena.allocate(CREDENTIAL).copyFrom(unaligned))
          .filter(credential -> credential.get(JAVA_INT, offset("Type")) == TYPE_GENERIC)
          .map(credential -> credential.get(ADDRESS, offset("TargetName")))
          .map(target -> target.reinterpret(Integer.MAX_VALUE).getString(0, UTF_16LE))
          .map(target -> target.substring(prefix.length()))
          .toList();
    }
  }

  private MemorySegment target(Arena arena, String name) {
    return arena.allocateFrom(prefix + name, UTF_16LE);
  }

  private static long offset(String field) {
    return CREDENTIAL.byteOffset(PathElement.groupElement(field));
  }

  /** Returns the buffer that Windows has allocated for a result. Closing the arena frees it. */
  private MemorySegment owned(MemorySegment pointer, long bytes, Arena arena) {
    var free = FunctionDescriptor.ofVoid(ADDRESS);
    return pointer
        .get(ADDRESS, 0)
        .reinterpret(bytes, arena, buffer -> invoke("CredFree", free, List.of(buffer)));
  }

  /**
   * Calls a function that returns {@code BOOL}. Returns false if it has found no credential, and
   * throws for other errors.
   *
   * @param arguments pointers and integers
   */
  private boolean call(Arena arena, String function, Object... arguments) throws IOException {
    MemoryLayout[] types =
        Stream.of(arguments)
            .map(argument -> argument instanceof Integer ? JAVA_INT : ADDRESS)
            .toArray(MemoryLayout[]::new);
    StructLayout stateLayout = Linker.Option.captureStateLayout();
    MemorySegment state = arena.allocate(stateLayout);
    var values = new ArrayList<>(List.of(arguments));
    values.addFirst(state);
    var descriptor = FunctionDescriptor.of(JAVA_INT, types);
    if ((int) invoke(function, descriptor, values, Linker.Option.captureCallState(LAST_ERROR))
        != 0) {
      return true;
    }
    int code = state.get(JAVA_INT, stateLayout.byteOffset(PathElement.groupElement(LAST_ERROR)));
    if (code != ERROR_NOT_FOUND) {
      throw failure(code);
    }
    return false;
  }

  private Object invoke(
      String function, FunctionDescriptor descriptor, List<?> values, Linker.Option... options) {
    try {
      return Linker.nativeLinker()
          .downcallHandle(library.findOrThrow(function), descriptor, options)
          .invokeWithArguments(values);
    } catch (Throwable unexpected) {
      throw new IllegalStateException("cannot call " + function, unexpected);
    }
  }

  private static IOException failure(int code) {
    return new IOException(
        code == ERROR_NO_SUCH_LOGON_SESSION
            ? "this logon session has no Credential Manager; use --keyring-backend file"
            : "the Credential Manager failed with Windows error " + code);
  }
}
