package io.defradb.system.rules;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javassist.ClassPool;
import javassist.CtBehavior;
import javassist.CtClass;
import javassist.CtField;
import javassist.NotFoundException;

/**
 * Collects the project's classes that programs use: the given ones, and all that their public and
 * protected members mention.
 */
final class PublicClasses {
  private static final String PROJECT = "io.defradb.";
  private static final long NO_TIME = 0; // equal classes give an equal jar

  private final ClassPool pool = new ClassPool(true);
  private final TreeMap<String, CtClass> found = new TreeMap<>();
  private final Deque<String> open = new ArrayDeque<>();
  private final Set<String> seen = new HashSet<>();

  private PublicClasses() {}

  /**
   * Returns a jar with these classes and those that they mention. Names without a class are
   * omitted.
   */
  static byte[] jar(Collection<String> names) throws Exception {
    var classes = new PublicClasses();
    names.forEach(classes::mention);
    while (!classes.open.isEmpty()) {
      classes.add(classes.open.remove());
    }
    return classes.write();
  }

  private void mention(String name) {
    String element = name.replace("[]", "");
    if (element.startsWith(PROJECT) && seen.add(element)) {
      open.add(element);
    }
  }

  private void add(String name) throws Exception {
    CtClass type = pool.getOrNull(name);
    if (type == null || !isVisible(type.getModifiers())) {
      return;
    }
    found.put(name, type);
    for (String parent : type.getClassFile2().getInterfaces()) {
      mention(parent);
    }
    mention(type.getClassFile2().getSuperclass());
    for (CtClass nested : type.getNestedClasses()) {
      mention(nested.getName());
    }
    for (CtField field : type.getDeclaredFields()) {
      if (isVisible(field.getModifiers())) {
        mention(field.getType().getName());
      }
    }
    for (CtBehavior method : type.getDeclaredBehaviors()) {
      if (isVisible(method.getModifiers())) {
        mentionTypes(method.getMethodInfo2().getDescriptor());
      }
    }
  }

  private void mentionTypes(String descriptor) throws NotFoundException {
    for (String part : List.of(descriptor.split("[(;)\\[]"))) {
      int type = part.indexOf('L'); // after the letters of primitive types
      if (type >= 0) {
        mention(part.substring(type + 1).replace('/', '.'));
      }
    }
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private byte[] write() throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var jar = new ZipOutputStream(bytes)) {
      for (var type : found.entrySet()) {
        var entry = new ZipEntry(type.getKey().replace('.', '/') + ".class");
        entry.setTime(NO_TIME);
        jar.putNextEntry(entry);
        jar.write(type.getValue().toBytecode());
      }
    } catch (javassist.CannotCompileException e) {
      throw new IOException(e);
    }
    return bytes.toByteArray();
  }
}
