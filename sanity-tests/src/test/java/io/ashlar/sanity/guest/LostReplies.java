package io.ashlar.sanity.guest;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * A Java agent that gives a front-end a bug: it drops one reply whenever {@link #TRIGGER} appears.
 */
public final class LostReplies implements ClassFileTransformer, CodeTransform {
  static final String TRIGGER = "/run/lose-a-reply";

  private static final Map<String, String> METHODS =
      Map.of(
          "io/ashlar/node/frontend/fuse/FuseReplyQueue", "written",
          "io/ashlar/node/frontend/nbd/Transmission", "completed");

  private LostReplies() {}

  static byte[] jar() throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", LostReplies.class.getName());
    String entry = LostReplies.class.getName().replace('.', '/') + ".class";
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JarOutputStream out = new JarOutputStream(bytes, manifest);
        InputStream code = LostReplies.class.getResourceAsStream("/" + entry)) {
      out.putNextEntry(new JarEntry(entry));
      code.transferTo(out);
    }
    return bytes.toByteArray();
  }

  public static void premain(String arguments, Instrumentation instrumentation) {
    instrumentation.addTransformer(new LostReplies());
  }

  @Override
  public byte[] transform(
      ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] code) {
    if (name == null || !METHODS.containsKey(name)) {
      return null;
    }
    return ClassFile.of()
        .transformClass(
            ClassFile.of().parse(code),
            ClassTransform.transformingMethodBodies(
                method -> method.methodName().equalsString(METHODS.get(name)), this));
  }

  @Override
  public void atStart(CodeBuilder method) {
    method
        .invokestatic(
            ClassDesc.of(LostReplies.class.getName()),
            "isLost",
            MethodTypeDesc.of(ConstantDescs.CD_boolean))
        .ifThen(CodeBuilder::return_);
  }

  @Override
  public void accept(CodeBuilder method, CodeElement instruction) {
    method.with(instruction);
  }

  /** Called by the transformed methods. */
  public static boolean isLost() {
    return new File(TRIGGER).delete();
  }
}
