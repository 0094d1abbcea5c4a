package io.defradb.spring;

import io.defradb.api.PublicApi;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/** Adds the health indicator {@code defradb} to the actuator of Spring Boot 4. */
@AutoConfiguration
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@PublicApi
public final class Boot4HealthAutoConfiguration {
  Boot4HealthAutoConfiguration() {}

  @Bean
  @ConditionalOnEnabledHealthIndicator("defradb")
  @ConditionalOnMissingBean(name = "defradbHealthIndicator")
  HealthIndicator defradbHealthIndicator(ListableBeanFactory beans) {
    return () -> {
      HealthReport report = HealthReport.check(beans);
      return (report.isUp() ? Health.up() : Health.down()).withDetails(report.details()).build();
    };
  }
}
