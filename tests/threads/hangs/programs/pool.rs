//! Workers share a receiver. With an argument, another thread waits for their lock.
use std::sync::{mpsc, Arc, Mutex};
use std::{env, net::TcpListener, thread, time::Duration};

fn main() {
    let (_sender, receiver) = mpsc::channel::<u8>();
    let receiver = Arc::new(Mutex::new(receiver));
    for _ in 0..3 {
        let receiver = receiver.clone();
        thread::spawn(move || receiver.lock().unwrap().recv());
    }
    thread::sleep(Duration::from_secs(1));
    if env::args().len() > 1 {
        thread::spawn(move || drop(receiver.lock()));
    }
    let listener = TcpListener::bind("127.0.0.1:7000").unwrap();
    listener.accept().unwrap();
}
