package io.ec2cluster.simulation.runtime;

import java.lang.invoke.MethodHandle;
import java.lang.reflect.Modifier;
import java.util.Set;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Lets some methods of one class begin by asking {@link Interception} for another body. */
final class InterceptionWriter extends ClassVisitor {
  private static final String INTERCEPTION = Type.getInternalName(Interception.class);
  private static final Type STRING = Type.getType(String.class);
  private static final Type HANDLE = Type.getType(MethodHandle.class);

  private final Set<String> methods;
  private final String className;

  InterceptionWriter(ClassVisitor next, String className, Set<String> methods) {
    super(Opcodes.ASM9, next);
    this.className = className;
    this.methods = methods;
  }

  @Override
  public MethodVisitor visitMethod(
      int access, String name, String descriptor, String signature, String[] exceptions) {
    MethodVisitor next = super.visitMethod(access, name, descriptor, signature, exceptions);
    String key = className.substring(className.lastIndexOf('/') + 1) + "." + name;
    if (!methods.contains(key)) {
      return next;
    }
    int kind = Modifier.isStatic(access) ? Opcodes.H_INVOKESTATIC : Opcodes.H_INVOKEVIRTUAL;
    return new MethodVisitor(Opcodes.ASM9, next) {
      @Override
      public void visitCode() {
        super.visitCode();
        Label own = new Label();
        next.visitLdcInsn(key);
        call(next, "applies", Type.BOOLEAN_TYPE, STRING);
        next.visitJumpInsn(Opcodes.IFEQ, own);
        returnFromOtherBody(next, key, new Handle(kind, className, name, descriptor, false));
        next.visitLabel(own);
        next.visitFrame(Opcodes.F_SAME, 0, null, 0, null);
        // The method's first instruction may have a frame of its own.
        next.visitInsn(Opcodes.NOP);
      }
    };
  }

  /** {@link MethodHandle#invoke} boxes the arguments, and converts the result. */
  private void returnFromOtherBody(MethodVisitor code, String key, Handle original) {
    String descriptor =
        original.getTag() == Opcodes.H_INVOKESTATIC
            ? original.getDesc()
            : "(L" + className + ";" + original.getDesc().substring(1);
    code.visitLdcInsn(key);
    code.visitLdcInsn(original);
    call(code, "bodyOf", HANDLE, STRING, HANDLE);
    int slot = 0;
    for (Type argument : Type.getArgumentTypes(descriptor)) {
      code.visitVarInsn(argument.getOpcode(Opcodes.ILOAD), slot);
      slot += argument.getSize();
    }
    code.visitMethodInsn(
        Opcodes.INVOKEVIRTUAL, HANDLE.getInternalName(), "invoke", descriptor, false);
    code.visitInsn(Type.getReturnType(descriptor).getOpcode(Opcodes.IRETURN));
  }

  private static void call(MethodVisitor code, String name, Type result, Type... parameters) {
    String descriptor = Type.getMethodDescriptor(result, parameters);
    code.visitMethodInsn(Opcodes.INVOKESTATIC, INTERCEPTION, name, descriptor, false);
  }
}
