/** Writes to address 8, which ends the JVM with a signal. */
public class Crash {
    public static void main(String[] args) throws ReflectiveOperationException {
        Class<?> unsafe = Class.forName("sun.misc.Unsafe");
        java.lang.reflect.Field instance = unsafe.getDeclaredField("theUnsafe");
        instance.setAccessible(true);
        unsafe.getMethod("putInt", long.class, int.class).invoke(instance.get(null), 8L, 1); // the crash
    }
}
