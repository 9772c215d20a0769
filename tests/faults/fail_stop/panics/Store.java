import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;

/** Writes to a log once. The argument says which exception ends the program if that fails. */
public final class Store {
    private Store() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        RuntimeException check = new IllegalStateException("the index is ahead of the log");
        try (FileOutputStream log = new FileOutputStream("log")) {
            Thread.sleep(100);
            log.write('x');
            Thread.sleep(3_600_000);
        } catch (IOException error) {
            switch (args[0]) {
            case "message":
                throw error;
            case "cause":
                throw new IllegalStateException("cannot append", error);
            case "logged":
                System.out.println("cannot append: ".concat(error.getMessage()));
                throw new IllegalStateException("cannot append");
            case "after-log":
                error.printStackTrace();
                break;
            case "handling":
                check.addSuppressed(error);
                break;
            case "other-error":
                new FileInputStream("index").close();
                break;
            default:
                break;
            }
        }
        throw check;
    }
}
