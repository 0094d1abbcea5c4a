package io.defradb.spring;

import io.defradb.api.PublicApi;
import io.defradb.client.DefraClient;
import io.defradb.embedded.EmbeddedDatabase;
import io.defradb.embedded.sync.Sync;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Optional;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Provides an embedded database with its sync, or the client of a node, unless the application
 * defines them. Spring closes the application's beans first, then the sync, then the database.
 */
@AutoConfiguration
@EnableConfigurationProperties({DefraProperties.class, DefraSyncProperties.class})
@PublicApi
public final class DefraAutoConfiguration {
  DefraAutoConfiguration() {}

  /** Spring reads this nested class first, so the embedded database yields to its client. */
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnProperty("defradb.url")
  static final class RemoteConfiguration {
    @Bean
    @ConditionalOnMissingBean
    DefraClient defradbClient(DefraProperties properties) {
      return properties.createClient();
    }
  }

  @Bean
  @ConditionalOnMissingBean({EmbeddedDatabase.class, DefraClient.class})
  EmbeddedDatabase defradbDatabase(DefraProperties properties) {
    return properties.openDatabase();
  }

  @Bean
  @Lazy(false) // it must run even if no bean uses it
  @Conditional(SyncCondition.class)
  @ConditionalOnMissingBean
  Sync defradbSync(Optional<EmbeddedDatabase> database, DefraSyncProperties properties) {
    if (database.isEmpty()) {
      throw new DefraException(
          ErrorCode.INVALID_CONFIG,
          "only an embedded database syncs; with a node, set defradb.sync.enabled=false");
    }
    return new DeferredSync(properties.configure(database.get()));
  }

  /** Matches if any property of the sync is set, unless the sync is disabled. */
  static final class SyncCondition implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      var properties =
          Binder.get(context.getEnvironment())
              .bind(DefraSyncProperties.PREFIX, DefraSyncProperties.class);
      return properties.isBound() && properties.get().enabled();
    }
  }
}
