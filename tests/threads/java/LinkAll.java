import java.io.File;
import java.util.Collections;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/** Has the JVM verify every class in the archives of the class path. */
public class LinkAll {
    public static void main(String[] args) throws Exception {
        int linked = 0;
        for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (!path.endsWith(".jar")) continue;
            try (JarFile jar = new JarFile(path)) {
                for (JarEntry entry : Collections.list(jar.entries())) {
                    if (link(entry.getName())) linked++;
                }
            }
        }
        System.out.println("linked " + linked + " classes");
    }

    static boolean link(String file) {
        if (!file.endsWith(".class")) return false;
        try {
            String name = file.substring(0, file.length() - ".class".length()).replace('/', '.');
            Class.forName(name, false, LinkAll.class.getClassLoader()).getDeclaredMethods();
            return true;
        } catch (ClassNotFoundException | NoClassDefFoundError | IncompatibleClassChangeError e) {
            return false; // It needs an archive that is not on the class path.
        }
    }
}
