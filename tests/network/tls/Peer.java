import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.File;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.KeyStore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Peer serve|call 1.2|1.3, as peer.py. */
public final class Peer {
    private Peer() {}

    public static void main(String[] args) throws Exception {
        char[] password = "unused".toCharArray();
        KeyStore store = KeyStore.getInstance(new File("both.p12"), password);
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        if (args[0].equals("serve")) {
            System.setProperty("jdk.tls.server.protocols", "TLSv" + args[1]);
        }
        SSLContext context = SSLContext.getInstance("TLS");
        keys.init(store, password);
        trust.init(store);
        context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        SSLContext.setDefault(context);
        if (args[0].equals("serve")) {
            HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 8443), 0);
            server.setHttpsConfigurator(new HttpsConfigurator(context));
            server.createContext("/", exchange -> {
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(200, 4);
                exchange.getResponseBody().write("paid".getBytes());
                exchange.close();
            });
            server.start();
            return;
        }
        for (int i = 0; i < 2; i++) {
            HttpURLConnection call =
                (HttpURLConnection) URI.create("https://127.0.0.1:8443/charges").toURL().openConnection();
            call.setDoOutput(true);
            call.getOutputStream().write("amount=5".getBytes());
            System.out.println("status " + call.getResponseCode());
        }
    }
}
