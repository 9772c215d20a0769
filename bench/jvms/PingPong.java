import java.net.ServerSocket;
import java.net.Socket;

/** One side of an exchange of 1,200 messages. The argument is "server" or "client". */
public class PingPong {
    public static void main(String[] arguments) throws Exception {
        boolean serves = arguments[0].equals("server");
        Socket socket = serves ? new ServerSocket(7001).accept() : new Socket("127.0.0.1", 7001);
        for (int i = 0; i < 600; i++) {
            if (serves) {
                socket.getInputStream().read();
            }
            socket.getOutputStream().write(i);
            if (!serves) {
                socket.getInputStream().read();
            }
        }
        Thread.sleep(serves ? 5000 : 0);
    }
}
