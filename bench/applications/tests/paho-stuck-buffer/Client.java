import org.eclipse.paho.client.mqttv3.DisconnectedBufferOptions;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** A sensor buffers its readings while it is offline, and sends them once it is connected. */
public class Client {
    public static void main(String[] args) throws Exception {
        var client = new MqttAsyncClient("tcp://127.0.0.1:1883", "sensor", new MemoryPersistence());
        var buffer = new DisconnectedBufferOptions();
        buffer.setBufferEnabled(true);
        client.setBufferOpts(buffer);
        var options = new MqttConnectOptions();
        options.setAutomaticReconnect(true);
        while (!client.isConnected()) { // the client does not repeat its first connect
            try {
                client.connect(options).waitForCompletion();
            } catch (MqttException e) {
                System.out.println(e);
                Thread.sleep(1000);
            }
        }
        Control.setupComplete();
        for (int i = 0; i < 40; i++) {
            try {
                client.publish("readings", Integer.toString(i).getBytes(), 1, false);
            } catch (MqttException e) {
                System.out.println(e);
            }
            Thread.sleep(500);
        }
        Control.quiet("1h");
        for (int i = 0; i < 180; i++) { // the client waits up to 128 s before it reconnects
            if (client.getBufferedMessageCount() == 0) {
                System.exit(0);
            }
            Thread.sleep(1000);
        }
        Control.fail(client.isConnected() ? "messages stay in the buffer of a connected client" : "no reconnect");
    }
}
