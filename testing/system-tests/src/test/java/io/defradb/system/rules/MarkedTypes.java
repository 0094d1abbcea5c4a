package io.defradb.system.rules;

import io.defradb.api.PublicApi;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javassist.ClassPool;
import javassist.NotFoundException;

/** Finds the types that have {@link PublicApi}, without loading them. */
final class MarkedTypes {
  private MarkedTypes() {}

  /** Returns the names of the marked types, and of the types that are nested in them. */
  static Set<String> find(String classPath) throws IOException, NotFoundException {
    var pool = new ClassPool();
    pool.appendPathList(classPath);
    var names = new TreeSet<String>(); // a type sorts before its nested types
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      listFiles(Path.of(entry)).stream()
          .filter(file -> file.startsWith("io/defradb/") && file.endsWith(".class"))
          .forEach(file -> names.add(file.replace(".class", "").replace('/', '.')));
    }
    var marked = new TreeSet<String>();
    for (String name : names) {
      String enclosing = name.substring(0, Math.max(0, name.lastIndexOf('$')));
      if (marked.contains(enclosing) || pool.get(name).hasAnnotation(PublicApi.class)) {
        marked.add(name);
      }
    }
    return marked;
  }

  private static List<String> listFiles(Path entry) throws IOException {
    if (Files.isDirectory(entry)) {
      try (Stream<Path> files = Files.walk(entry)) {
        return files
            .map(it -> entry.relativize(it).toString().replace(File.separatorChar, '/'))
            .toList();
      }
    }
    if (!entry.toString().endsWith(".jar")) {
      return List.of();
    }
    try (var jar = new ZipFile(entry.toFile())) {
      return jar.stream().map(ZipEntry::getName).toList();
    }
  }
}
