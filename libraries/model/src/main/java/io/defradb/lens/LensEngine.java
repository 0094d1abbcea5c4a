package io.defradb.lens;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Runs lenses, the WebAssembly transforms for schema migrations and views, in a WASM runtime
 * written in Java. The runtime's classes are loaded with the first module.
 */
public final class LensEngine implements Lenses {
  private static final int GIVEN_MAX = 10_000;

  private final Map<String, LensConfig> given = new ConcurrentHashMap<>();
  private final LensLimits limits;
  private volatile @Nullable ModuleLoader modules;
  private final ScheduledExecutorService scheduler;

  /** Creates an engine. {@code scheduler} interrupts modules that take too long. */
  public LensEngine(LensLimits limits, ScheduledExecutorService scheduler) {
    this.limits = limits;
    this.scheduler = scheduler;
  }

  @Override
  public ItemSource open(LensConfig config, ItemSource source) {
    var compiled = new ArrayList<ModuleLoader.Compiled>();
    for (LensConfig.Module module : config.modules()) {
      compiled.add(modules().load(module.path()));
    }
    int growthMax = growthMax(compiled);
    var count = new OutputItemLimiter(limits.itemsMadeMax());
    ItemSource last = count.given(source);
    for (int i = 0; i < compiled.size(); i++) {
      ModuleLoader.Compiled bounded = compiled.get(i).growingBy(growthMax);
      var timer = new CallTimer(scheduler, limits.callMillisMax());
      last = count.made(new LensInstance(bounded, config.modules().get(i), last, limits, timer));
    }
    return last;
  }

  /** Returns by how many pages each module may grow, so that all together stay within the limit. */
  private int growthMax(List<ModuleLoader.Compiled> modules) {
    int pages = modules.stream().mapToInt(module -> module.memory().initialPages()).sum();
    if (pages > limits.memoryPagesMax()) {
      throw new DefraException(
          ErrorCode.TOO_LARGE,
          "the modules of the lens are too large together",
          "MaxMemoryPages",
          limits.memoryPagesMax());
    }
    return (limits.memoryPagesMax() - pages) / Math.max(modules.size(), 1);
  }

  @Override
  public void register(String versionId, LensConfig config) {
    if (given.size() >= GIVEN_MAX && !given.containsKey(versionId)) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "too many lenses are registered", "Max", GIVEN_MAX);
    }
    given.put(versionId, config);
  }

  @Override
  public @Nullable LensConfig registered(String versionId) {
    return given.get(versionId);
  }

  @Override
  public boolean hasRegistered() {
    return !given.isEmpty();
  }

  @Override
  public void reload() {
    given.clear();
    ModuleLoader loaded = modules;
    if (loaded != null) {
      loaded.forget();
    }
  }

  /** Creates the loader on first use, so that a start need not load the classes of the runtime. */
  private synchronized ModuleLoader modules() {
    ModuleLoader known = modules;
    if (known == null) {
      known = new ModuleLoader(limits);
      modules = known;
    }
    return known;
  }
}
