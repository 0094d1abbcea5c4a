package io.defradb.system.rules;

import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.NotFoundException;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.ClassFile;
import javassist.bytecode.ExceptionsAttribute;
import javassist.bytecode.FieldInfo;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.SignatureAttribute;
import org.jspecify.annotations.Nullable;

/**
 * Collects the project's classes that programs use: the given ones, and all that their public and
 * protected members mention.
 */
final class PublicClasses {
  private static final Pattern TYPE_IN_SIGNATURE = Pattern.compile("L(io/defradb/[\\w/$]+)");

  private final ClassPool pool = new ClassPool();
  private final Set<String> found = new TreeSet<>();

  /** For each collected class that was not given, the first declaration that mentions it. */
  private final Map<String, String> mentions = new TreeMap<>();

  private PublicClasses() {}

  /** Collects these classes. Names that are not on the class path are omitted. */
  static PublicClasses collect(String classPath, Collection<String> names)
      throws NotFoundException {
    var classes = new PublicClasses();
    classes.pool.appendPathList(classPath);
    names.forEach(classes::add);
    names.forEach(classes.mentions::remove);
    return classes;
  }

  /** Returns the classes that the given ones expose, each with a declaration that mentions it. */
  Map<String, String> exposed() {
    return mentions;
  }

  private void add(String name) {
    CtClass type = name.startsWith("io.defradb.") ? pool.getOrNull(name) : null;
    if (type == null || found.contains(name) || !isVisible(type.getModifiers())) {
      return;
    }
    ClassFile file = type.getClassFile();
    found.add(name);
    addMentioned(name, file.getSuperclass());
    List.of(file.getInterfaces()).forEach(it -> addMentioned(name, it));
    addTypes(name, "", file.getAttribute(SignatureAttribute.tag));
    type.getRefClasses().stream().filter(it -> it.startsWith(name + "$")).forEach(this::add);
    file.getFields().removeIf(field -> !isVisible(field.getAccessFlags()));
    file.getMethods().removeIf(method -> !isVisible(method.getAccessFlags()));
    for (FieldInfo field : file.getFields()) {
      String member = name + "." + field.getName();
      addTypes(member, field.getDescriptor(), field.getAttribute(SignatureAttribute.tag));
    }
    for (MethodInfo method : file.getMethods()) {
      String member = name + "." + method.getName();
      addTypes(member, method.getDescriptor(), method.getAttribute(SignatureAttribute.tag));
      ExceptionsAttribute thrown = method.getExceptionsAttribute();
      if (thrown != null) {
        List.of(thrown.getExceptions()).forEach(it -> addMentioned(member, it));
      }
    }
  }

  private void addTypes(String declaration, String descriptor, @Nullable AttributeInfo generic) {
    String signature = generic instanceof SignatureAttribute it ? it.getSignature() : descriptor;
    TYPE_IN_SIGNATURE
        .matcher(signature)
        .results()
        .forEach(it -> addMentioned(declaration, it.group(1).replace('/', '.')));
  }

  private void addMentioned(String declaration, String name) {
    if (!found.contains(name)) {
      add(name);
      if (found.contains(name)) {
        mentions.put(name, declaration);
      }
    }
  }

  private static boolean isVisible(int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  /** Returns the names of the collected classes. */
  Set<String> names() {
    return found;
  }
}
