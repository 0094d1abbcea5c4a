package io.defradb.system.bridge;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apache.kafka.connect.components.ConnectPlugin;

/** Names the settings of a connector or transform whose effect a test shows in a real worker. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@Repeatable(Proves.All.class)
public @interface Proves {
  /** The plugin that has the settings. */
  @SuppressWarnings("rawtypes") // an annotation cannot name a type of records
  Class<? extends ConnectPlugin> of();

  String[] value();

  /** Groups annotations for several plugins in one worker. */
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.METHOD)
  @interface All {
    Proves[] value();
  }
}
