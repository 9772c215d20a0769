import java.io.IOException;

/** The commands by which a test reports to simrun. */
final class Control {
    private Control() {}

    static void setupComplete() throws IOException, InterruptedException {
        new ProcessBuilder("simrun", "setup-complete").inheritIO().start().waitFor();
    }

    static void quiet(String duration) throws IOException, InterruptedException {
        new ProcessBuilder("simrun", "quiet", duration).inheritIO().start().waitFor();
    }

    static void fail(String message) throws IOException, InterruptedException {
        new ProcessBuilder("simrun", "fail", message).inheritIO().start().waitFor();
        System.exit(1);
    }
}
