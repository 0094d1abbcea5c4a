package io.defradb.lens;

import io.defradb.cache.LruMap;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
import io.defradb.error.JavaModules;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import run.endive.compiler.InterpreterFallback;
import run.endive.compiler.MachineFactoryCompiler;
import run.endive.runtime.Instance;
import run.endive.runtime.Machine;
import run.endive.wasm.Parser;
import run.endive.wasm.WasmEngineException;
import run.endive.wasm.WasmModule;
import run.endive.wasm.types.MemoryLimits;

/**
 * Loads the WebAssembly modules of schema migrations and views, compiles them to JVM bytecode and
 * keeps them in an LRU cache. Thread-safe. Only one module is compiled at a time, but downloads do
 * not block other threads.
 */
final class ModuleLoader {
  private final LensLimits limits;

  /**
   * Replaced as a whole when the cache is cleared, so that modules being loaded at that time end up
   * in the old cache.
   */
  private volatile Map<String, Compiled> kept;

  ModuleLoader(LensLimits limits) {
    this.limits = limits;
    this.kept = none();
  }

  private Map<String, Compiled> none() {
    return Collections.synchronizedMap(new LruMap<>(limits.modulesMax()));
  }

  /**
   * A compiled module. {@code memory} limits its instances, also those of a module that declares no
   * memory.
   */
  record Compiled(WasmModule module, Function<Instance, Machine> machines, MemoryLimits memory) {
    /** Returns this module with instances that grow by at most {@code pagesMax} pages. */
    Compiled growingBy(int pagesMax) {
      int initial = memory.initialPages();
      int greatest = Math.min(memory.maximumPages(), initial + pagesMax);
      return new Compiled(module, machines, new MemoryLimits(initial, greatest));
    }
  }

  Compiled load(String path) {
    Map<String, Compiled> modules = kept;
    Compiled module = modules.get(path);
    if (module == null) {
      module = compile(read(path));
      modules.put(path, module);
    }
    return module;
  }

  void forget() {
    kept = none();
  }

  private synchronized Compiled compile(byte[] wasm) {
    try {
      WasmModule module = Parser.parse(wasm);
      MemoryLimits memory = memory(module);
      checkTables(module);
      return new Compiled(
          module,
          MachineFactoryCompiler.builder(module)
              .withInterpreterFallback(InterpreterFallback.SILENT)
              .compile(),
          memory);
    } catch (WasmEngineException | IllegalArgumentException e) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "invalid lens module: " + e.getMessage(), e);
    }
  }

  private MemoryLimits memory(WasmModule module) {
    int initial = 0;
    int greatest = limits.memoryPagesMax();
    var section = module.memorySection();
    if (section.isPresent() && section.get().memoryCount() > 0) {
      MemoryLimits declared = section.get().getMemory(0).limits();
      initial = declared.initialPages();
      greatest = Math.min(greatest, declared.maximumPages());
    }
    if (initial > limits.memoryPagesMax()) {
      throw tooLarge("memory pages", limits.memoryPagesMax());
    }
    return new MemoryLimits(initial, Math.max(greatest, initial));
  }

  private void checkTables(WasmModule module) {
    for (int i = 0; i < module.tableSection().tableCount(); i++) {
      if (module.tableSection().getTable(i).limits().min() > limits.tableEntriesMax()) {
        throw tooLarge("table entries", limits.tableEntriesMax());
      }
    }
  }

  private byte[] read(String path) {
    try {
      URI uri = URI.create(path);
      String scheme = uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
      return switch (scheme) {
        case "file" -> readFile(uri, path);
        case "http", "https" -> fetch(uri);
        default -> throw invalidPath(path);
      };
    } catch (IllegalArgumentException e) {
      throw invalidPath(path);
    }
  }

  private static DefraException invalidPath(String path) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, "invalid module path: " + path);
  }

  private byte[] readFile(URI uri, String path) {
    if (uri.getPath() == null) {
      throw invalidPath(path);
    }
    Path file = new File(uri.getPath()).toPath(); // Path.of refuses Windows' /C:/lens.wasm
    try (InputStream in = Files.newInputStream(file)) {
      return bounded(in.readNBytes(limits.moduleBytesMax() + 1));
    } catch (IOException e) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "open " + file + ": " + FileReason.of(e), e);
    }
  }

  /**
   * Downloads a module. Each download has its own client, as a shared one would keep idle threads.
   */
  private byte[] fetch(URI uri) {
    if (!JavaModules.hasHttpClient()) {
      throw JavaModules.missingHttpClient();
    }
    var module = new ByteArrayOutputStream();
    CompletableFuture<HttpResponse<Void>> fetched =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1) // some servers fail on an offer to upgrade
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build()
            .sendAsync(
                HttpRequest.newBuilder(uri).build(),
                BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(it -> add(it, module))));
    try {
      int status = fetched.get(limits.fetchMillisMax(), TimeUnit.MILLISECONDS).statusCode();
      if (status != 200) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "cannot download the lens module",
            "URL",
            uri,
            "Status",
            status);
      }
      return bounded(module.toByteArray());
    } catch (ExecutionException | TimeoutException e) {
      fetched.cancel(true);
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT, "cannot download the lens module", Map.of("URL", uri), e);
    } catch (InterruptedException e) {
      fetched.cancel(true);
      Thread.currentThread().interrupt();
      throw new DefraException(ErrorCode.BUSY, "interrupted while fetching a lens module", e);
    }
  }

  /** Adds a part of the body, until the limit is exceeded. */
  private void add(byte[] part, ByteArrayOutputStream module) {
    if (module.size() <= limits.moduleBytesMax()) {
      module.writeBytes(part);
    }
  }

  private byte[] bounded(byte[] module) {
    if (module.length > limits.moduleBytesMax()) {
      throw tooLarge("bytes", limits.moduleBytesMax());
    }
    return module;
  }

  private static DefraException tooLarge(String what, int max) {
    return new DefraException(
        ErrorCode.TOO_LARGE, "lens module is too large", "Limit", what, "Max", max);
  }
}
