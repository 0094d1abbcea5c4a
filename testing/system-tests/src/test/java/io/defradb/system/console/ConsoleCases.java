package io.defradb.system.console;

/** A group of the cases of {@link ConsoleTest}. All groups share one browser and its nodes. */
interface ConsoleCases {
  Page page();

  Shop shop();
}
