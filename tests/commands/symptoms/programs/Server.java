// Throws if it has an argument. Otherwise it logs an exception, outlives a thread that throws, and then fails.
public class Server {
    static void load() {
        throw new IllegalStateException("no footer");
    }

    public static void main(String[] args) throws Exception {
        if (args.length > 0)
            load();
        try {
            load();
        } catch (IllegalStateException e) {
            e.printStackTrace();
        }
        Thread worker = new Thread(Server::load);
        worker.start();
        worker.join();
        System.exit(1);
    }
}
