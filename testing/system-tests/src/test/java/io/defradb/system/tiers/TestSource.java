package io.defradb.system.tiers;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A test class as its source file declares it. Sources are read instead of classes, so that a test
 * is also found if the build does not compile it. The formatter makes their layout predictable.
 *
 * @param module the module's folder, relative to the checkout
 * @param name the qualified name
 * @param classTags the tags of the class and its superclasses
 * @param tags the class tags and those of all methods
 * @param text the source, followed by those of the superclasses
 */
record TestSource(
    String module, String name, Set<String> classTags, Set<String> tags, String text) {
  private static final String SOURCES = "/src/test/java/";
  private static final Set<String> IGNORED_FOLDERS = Set.of("target", "node_modules", "resources");
  private static final Pattern CONCRETE_CLASS = Pattern.compile("(?m)^(public )?(final )?class ");
  private static final Pattern SUPERCLASS =
      Pattern.compile("(?m)^(?:\\w+ )*class \\w+\\s+extends (\\w+)");
  private static final Pattern TEST_METHOD =
      Pattern.compile("(?m)^ {2,4}@(\\w*Test|TestFactory|TestTemplate)\\b");
  private static final Pattern CLASS_TAG = Pattern.compile("(?m)^@Tag\\(\"([^\"]*)\"\\)");
  private static final Pattern ANY_TAG = Pattern.compile("(?m)^ *@Tag\\(\"([^\"]*)\"\\)");
  private static final Pattern SEEDS = Pattern.compile("(?m)^ +@Seeds\\(");

  /** Returns the classes of a checkout that have test methods or are named like tests. */
  static List<TestSource> findAll(Path checkout) throws IOException {
    List<Path> files = javaFiles(checkout);
    List<TestSource> found = new ArrayList<>();
    for (Path file : files) {
      String[] parts = slashed(checkout.relativize(file)).split(SOURCES);
      String name = parts[1].replace(".java", "").replace('/', '.');
      String own = Files.readString(file);
      String text = own + "\n" + inherited(file, own, files);
      if (CONCRETE_CLASS.matcher(own).find()
          && (name.endsWith("Test") || TEST_METHOD.matcher(text).find())) {
        Set<String> tags = new HashSet<>(tags(ANY_TAG, text));
        if (SEEDS.matcher(text).find()) {
          tags.add("seeded");
        }
        found.add(new TestSource(parts[0], name, tags(CLASS_TAG, text), tags, text));
      }
    }
    return found;
  }

  /** Returns whether a regular expression matches the path of the class below io/defradb. */
  boolean isIn(String classes) {
    return name.replaceFirst("^io\\.defradb\\.", "").replace('.', '/').matches(classes);
  }

  /** Returns the sources of the superclasses that are test sources themselves. */
  private static String inherited(Path file, String source, List<Path> files) throws IOException {
    Matcher superclass = SUPERCLASS.matcher(source);
    if (!superclass.find()) {
      return "";
    }
    String simpleName = superclass.group(1);
    Matcher imported = Pattern.compile("import ([\\w.]+\\." + simpleName + ");").matcher(source);
    Path wanted =
        imported.find()
            ? Path.of(imported.group(1).replace('.', '/') + ".java")
            : file.resolveSibling(simpleName + ".java");
    for (Path candidate : files) {
      if (candidate.endsWith(wanted)) {
        String text = Files.readString(candidate);
        return text + "\n" + inherited(candidate, text, files);
      }
    }
    return "";
  }

  private static Set<String> tags(Pattern annotation, String text) {
    return annotation.matcher(text).results().map(it -> it.group(1)).collect(Collectors.toSet());
  }

  private static List<Path> javaFiles(Path checkout) throws IOException {
    List<Path> files = new ArrayList<>();
    Files.walkFileTree(
        checkout,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            String name = String.valueOf(folder.getFileName());
            boolean isIgnored = IGNORED_FOLDERS.contains(name) || name.startsWith(".");
            return isIgnored && !folder.equals(checkout) && !isInSources(folder)
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (isInSources(file) && file.toString().endsWith(".java")) {
              files.add(file);
            }
            return FileVisitResult.CONTINUE;
          }

          private boolean isInSources(Path path) {
            return slashed(checkout.relativize(path)).contains(SOURCES);
          }
        });
    return files;
  }

  private static String slashed(Path path) {
    return path.toString().replace('\\', '/');
  }

  @Override
  public String toString() {
    return name;
  }
}
