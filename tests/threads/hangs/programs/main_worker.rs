//! A healthy server for `handlers ask`. Three workers take turns to accept, and the main thread is one of them.
use std::io::{Read, Write};
use std::net::TcpListener;
use std::sync::{mpsc, Mutex};
use std::{thread, time::Duration};

type Events = Mutex<mpsc::Receiver<[u8; 1]>>;

#[inline(never)]
fn follow(events: &Events) -> [u8; 1] {
    events.lock().unwrap().recv().unwrap()
}

fn main() {
    let listener = Mutex::new(TcpListener::bind("127.0.0.1:7000").unwrap());
    let (publisher, events) = mpsc::channel();
    let events = Mutex::new(events);
    let work = |publisher: mpsc::Sender<_>| loop {
        let (mut client, _) = listener.lock().unwrap().accept().unwrap();
        let mut request = [0];
        client.read_exact(&mut request).unwrap();
        match &request {
            b"f" => request = follow(&events),
            b"e" => publisher.send(request).unwrap(),
            _ => {}
        }
        client.write_all(&request).unwrap();
    };
    thread::scope(|scope| {
        for publisher in [publisher.clone(), publisher.clone()] {
            scope.spawn(move || work(publisher));
        }
        thread::sleep(Duration::from_secs(2)); // so that the other two get the first requests
        work(publisher)
    })
}
