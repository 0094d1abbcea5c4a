package io.defradb.system.rules;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.NotFoundException;
import javassist.bytecode.AttributeInfo;
import javassist.bytecode.BootstrapMethodsAttribute;
import javassist.bytecode.ClassFile;
import javassist.bytecode.FieldInfo;
import javassist.bytecode.MethodInfo;
import javassist.bytecode.SignatureAttribute;
import org.jspecify.annotations.Nullable;

/**
 * Collects the project's classes that programs use: the given ones, and all that their public and
 * protected members mention. Only their declarations are kept.
 */
final class PublicClasses {
  private static final Pattern TYPE_IN_SIGNATURE = Pattern.compile("L(io/defradb/[\\w/$]+)");

  /** Connects two of our libraries. Applications do not get the engine's classes through it. */
  private static final String INTERNAL_INTERFACE = "io.defradb.embedded.spi.";

  private static final long NO_TIME = 0; // equal classes give an equal jar

  private final ClassPool pool = new ClassPool();
  private final TreeMap<String, ClassFile> found = new TreeMap<>();

  private PublicClasses() {}

  /**
   * Returns a jar with these classes and those that they mention. Names that are not on the class
   * path are omitted.
   */
  static byte[] jar(String classPath, Collection<String> names)
      throws IOException, NotFoundException {
    var classes = new PublicClasses();
    classes.pool.appendPathList(classPath);
    names.forEach(classes::add);
    return classes.write();
  }

  private void add(String name) {
    CtClass type = name.startsWith("io.defradb.") ? pool.getOrNull(name) : null;
    if (type == null || found.containsKey(name) || !isVisible(type.getModifiers())) {
      return;
    }
    ClassFile file = type.getClassFile();
    found.put(name, file);
    add(file.getSuperclass());
    List.of(file.getInterfaces()).forEach(this::add);
    type.getRefClasses().stream().filter(it -> it.startsWith(name + "$")).forEach(this::add);
    file.removeAttribute(BootstrapMethodsAttribute.tag);
    file.getFields().removeIf(field -> !isVisible(field.getAccessFlags()));
    file.getMethods().removeIf(method -> !isVisible(method.getAccessFlags()));
    file.getMethods().forEach(MethodInfo::removeCodeAttribute);
    if (name.startsWith(INTERNAL_INTERFACE)) {
      return;
    }
    for (FieldInfo field : file.getFields()) {
      addTypes(field.getDescriptor(), field.getAttribute(SignatureAttribute.tag));
    }
    for (MethodInfo method : file.getMethods()) {
      addTypes(method.getDescriptor(), method.getAttribute(SignatureAttribute.tag));
    }
  }

  private void addTypes(String descriptor, @Nullable AttributeInfo generic) {
    String signature = generic instanceof SignatureAttribute it ? it.getSignature() : descriptor;
    TYPE_IN_SIGNATURE
        .matcher(signature)
        .results()
        .forEach(it -> add(it.group(1).replace('/', '.')));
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
        type.getValue().write(new DataOutputStream(jar));
      }
    }
    return bytes.toByteArray();
  }
}
