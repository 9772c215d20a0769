import java.io.IOException;
import java.util.List;
import okhttp3.ConnectionSpec;
import okhttp3.FormBody;
import okhttp3.OkHttpClient;
import okhttp3.Request;

/** The client does not repeat a slow POST. By design, it does repeat one whose connection ends. */
public class Client {
    public static void main(String[] args) throws Exception {
        var client = new OkHttpClient.Builder().connectionSpecs(List.of(ConnectionSpec.CLEARTEXT)).build();
        Control.setupComplete();
        for (int i = 0; i < 10; i++) {
            var order = new FormBody.Builder().add("order", Integer.toString(i)).build();
            var request = new Request.Builder().url("http://127.0.0.1:8000/orders").post(order).build();
            long start = System.nanoTime();
            try {
                var reply = client.newCall(request).execute();
                reply.body().close();
                boolean slow = (System.nanoTime() - start) / 1_000_000 >= client.readTimeoutMillis();
                if (slow && Integer.parseInt(reply.header("Copies", "0")) > 1) {
                    Control.fail("a slow POST arrived twice");
                }
            } catch (IOException e) {
                System.out.println(e);
            }
            Thread.sleep(1000);
        }
        System.exit(0);
    }
}
