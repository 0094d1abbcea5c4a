package io.defradb.distribution;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Removes what only debuggers and compilers read from the classes of a release package, because
 * Java keeps it in memory: the names of local variables, and the generic types of fields and
 * methods. Records keep their types, which a JSON mapper would read. The option of {@code jlink}
 * for this would also remove the line numbers, which logs show.
 */
final class UnusedAttributes {
  private UnusedAttributes() {}

  /** Rewrites all classes below a folder. */
  static void remove(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(it -> it.toString().endsWith(".class")).toList()) {
        var reader = new ClassReader(Files.readAllBytes(file));
        var writer = new ClassWriter(0); // without the reader, it drops unused constants
        reader.accept(new Filter(writer, "java/lang/Record".equals(reader.getSuperName())), 0);
        Files.write(file, writer.toByteArray());
      }
    }
  }

  private static final class Filter extends ClassVisitor {
    private final boolean isRecord;

    Filter(ClassVisitor next, boolean isRecord) {
      super(Opcodes.ASM9, next);
      this.isRecord = isRecord;
    }

    @Override
    public FieldVisitor visitField(
        int access, String name, String type, @Nullable String genericType, Object value) {
      return super.visitField(access, name, type, isRecord ? genericType : null, value);
    }

    @Override
    public MethodVisitor visitMethod(
        int access, String name, String type, @Nullable String genericType, String[] exceptions) {
      MethodVisitor next =
          super.visitMethod(access, name, type, isRecord ? genericType : null, exceptions);
      return new MethodVisitor(api, next) {
        @Override
        public void visitLocalVariable(
            String variable, String descriptor, String generic, Label start, Label end, int index) {
          // The variable is not passed on.
        }
      };
    }
  }
}
