package io.defradb.spring;

import io.defradb.api.PublicApi;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Adds the health indicator {@code defradb} to the actuator of Spring Boot 3. */
@AutoConfiguration
@ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
@PublicApi
public final class Boot3HealthAutoConfiguration {
  Boot3HealthAutoConfiguration() {}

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
