package io.defradb.system.rules;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

/** Reads the compiled classes of the product, without those of its tests. */
final class ProductClasses {
  private static JavaClasses all;

  private ProductClasses() {}

  /** Returns all classes. They are read once, because that takes several seconds. */
  static synchronized JavaClasses all() {
    if (all == null) {
      all = in("io.defradb");
    }
    return all;
  }

  static JavaClasses in(String... packages) {
    return new ClassFileImporter()
        .withImportOption(new ImportOption.DoNotIncludeTests())
        .withImportOption(location -> !location.contains("-tests.jar"))
        .importPackages(packages);
  }
}
