package io.defradb.spring;

import io.defradb.api.PublicApi;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.embedded.sync.SyncStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Locale;
import java.util.Map;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Adds gauges for each embedded database and each sync, with the bean's name as a tag. */
@AutoConfiguration
@ConditionalOnClass(MeterBinder.class)
@PublicApi
public final class DefraMetricsAutoConfiguration {
  DefraMetricsAutoConfiguration() {}

  @Bean
  @ConditionalOnMissingBean(name = "defradbMetrics")
  MeterBinder defradbMetrics(Map<String, EmbeddedDatabase> databases, Map<String, Sync> syncs) {
    return registry -> {
      databases.forEach((name, database) -> bind(registry, name, database));
      syncs.forEach((name, sync) -> bind(registry, name, sync));
    };
  }

  private static void bind(MeterRegistry registry, String name, EmbeddedDatabase database) {
    Gauge.builder("defradb.store.error", () -> database.storeFailure().isPresent() ? 1 : 0)
        .description("1 while the store is full, failing or corrupt")
        .tag("name", name)
        .register(registry);
  }

  private static void bind(MeterRegistry registry, String name, Sync sync) {
    Gauge.builder("defradb.sync.pending", () -> sync.status().pending())
        .description("Documents with changes that a named peer has not confirmed")
        .tag("name", name)
        .register(registry);
    Gauge.builder("defradb.sync.peers", () -> sync.status().peers().size())
        .description("Connected peers")
        .tag("name", name)
        .register(registry);
    Gauge.builder("defradb.sync.problems", () -> sync.status().problems().size())
        .description("Problems that hold back changes")
        .tag("name", name)
        .register(registry);
    for (SyncStatus.State state : SyncStatus.State.values()) {
      Gauge.builder("defradb.sync.state", () -> sync.status().state() == state ? 1 : 0)
          .description("1 for the current state of the sync")
          .tags("name", name, "state", state.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
  }
}
