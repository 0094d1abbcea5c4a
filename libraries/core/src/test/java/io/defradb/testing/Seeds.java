package io.defradb.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a parameterized test once for each seed of a {@link SeedRange}. The long tier repeats the
 * test with new seeds, so it must hold for any seed. A seed that has found a bug belongs in a
 * {@code ValueSource} instead.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(Seeds.Provider.class)
@Tag("seeded")
public @interface Seeds {
  /** The prefix of the system properties that select other seeds. */
  String name() default "random";

  int first() default 1;

  /** The number of seeds in CI. A plain {@code mvn verify} runs only the first seed. */
  int count();

  /** Supplies the seeds to JUnit. */
  final class Provider extends AnnotationBasedArgumentsProvider<Seeds> {
    @Override
    protected Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context, Seeds seeds) {
      int count = Boolean.getBoolean("seeds.first-only") ? 1 : seeds.count();
      return SeedRange.of(seeds.name(), seeds.first(), count).stream().mapToObj(Arguments::of);
    }
  }
}
