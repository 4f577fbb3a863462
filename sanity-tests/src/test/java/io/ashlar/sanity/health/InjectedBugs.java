package io.ashlar.sanity.health;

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
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.ProtectionDomain;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * A Java agent that gives a node daemon repeatable bugs. A coordinator, replica or disk throws
 * while the daemon's working directory has the file {@code bug-PART-ID}.
 */
public final class InjectedBugs implements ClassFileTransformer, CodeTransform {
  private static final Map<String, String> METHODS =
      Map.of(
          "io/ashlar/protocol/machine/CoordinatorMachine", "tick",
          "io/ashlar/protocol/machine/ReplicaMachine", "received",
          "io/ashlar/store/engine/LogStore", "tick");

  private InjectedBugs() {}

  /** Makes a tree for {@code deploy/dev/cluster up --tree}, whose node daemons load this agent. */
  static Path treeIn(Path directory, Path checkout) throws IOException {
    Path jar = directory.resolve("agent.jar");
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", InjectedBugs.class.getName());
    String entry = InjectedBugs.class.getName().replace('.', '/') + ".class";
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        InputStream code = InjectedBugs.class.getResourceAsStream("/" + entry)) {
      out.putNextEntry(new JarEntry(entry));
      code.transferTo(out);
    }
    Files.createFile(
        Files.createDirectories(directory.resolve("node/target")).resolve("classpath"));
    Path launch = Files.createDirectories(directory.resolve("deploy")).resolve("launch");
    Files.createSymbolicLink(launch.resolveSibling("dev"), checkout.resolve("deploy/dev"));
    Files.writeString(
        launch,
        """
        #!/bin/sh
        [ "$1" != node ] || export JAVA_TOOL_OPTIONS='-javaagent:%s'
        exec '%s/deploy/launch' "$@"
        """
            .formatted(jar, checkout));
    var _ = launch.toFile().setExecutable(true);
    return directory;
  }

  public static void premain(String arguments, Instrumentation instrumentation) {
    instrumentation.addTransformer(new InjectedBugs());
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
        .aload(0)
        .invokestatic(
            ClassDesc.of(InjectedBugs.class.getName()),
            "reached",
            MethodTypeDesc.of(ConstantDescs.CD_void, ConstantDescs.CD_Object));
  }

  @Override
  public void accept(CodeBuilder method, CodeElement instruction) {
    method.with(instruction);
  }

  /** Called by the transformed methods. */
  public static void reached(Object part) throws ReflectiveOperationException {
    String name =
        switch (part.getClass().getSimpleName()) {
          case "LogStore" -> "disk-%016x".formatted((Long) get(get(part, "identity"), "diskId"));
          case "ReplicaMachine" -> "replica-" + get(get(part, "meta"), "volume");
          default -> {
            Optional<?> view = (Optional<?>) get(part, "view");
            yield view.isEmpty() ? "none" : "coordinator-" + get(view.get(), "volume");
          }
        };
    if (Files.exists(Path.of("bug-" + name))) {
      throw new IllegalStateException("injected bug");
    }
  }

  private static Object get(Object target, String method) throws ReflectiveOperationException {
    return target.getClass().getMethod(method).invoke(target);
  }
}
