import static org.junit.Assert.assertTrue;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.Test;

/** Two clients send one byte each. If the file `flaky` exists, the test wrongly expects them in order. */
public class ClientsTest {
    private static void send(ServerSocket server, char c) {
        try (Socket s = new Socket(server.getInetAddress(), server.getLocalPort())) {
            s.getOutputStream().write(c);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static char receive(ServerSocket server) throws IOException {
        try (Socket s = server.accept()) {
            return (char) s.getInputStream().read();
        }
    }

    @Test
    public void twoClients() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
            Thread a = new Thread(() -> send(server, 'a'));
            Thread b = new Thread(() -> send(server, 'b'));
            Thread.sleep(1000);
            a.start();
            b.start();
            String got = "" + receive(server) + receive(server);
            boolean flaky = new File("flaky").exists();
            assertTrue("unexpected order " + got, got.equals("ab") || (!flaky && got.equals("ba")));
        }
    }
}
