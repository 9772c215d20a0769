/// Two clients send one byte each. If the file `flaky` exists, the test wrongly expects them in order.
#[test]
fn two_clients() {
    use std::io::{Read, Write};
    use std::net::{TcpListener, TcpStream};

    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    std::thread::sleep(std::time::Duration::from_secs(1));
    for byte in [b"a", b"b"] {
        std::thread::spawn(move || TcpStream::connect(address).unwrap().write_all(byte).unwrap());
    }
    let mut got = String::new();
    for connection in listener.incoming().take(2) {
        connection.unwrap().read_to_string(&mut got).unwrap();
    }
    let flaky = std::path::Path::new("flaky").exists();
    assert!(got == "ab" || (!flaky && got == "ba"), "unexpected order {}", got);
}
