//! `handlers WORKERS` is a server whose workers share a receiver. `handlers ask REQUEST...` is its client.
use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{mpsc, Arc, Mutex};
use std::{env, thread, time::Duration};

fn ask(request: &str) {
    thread::sleep(Duration::from_secs(1));
    let mut server = TcpStream::connect("127.0.0.1:7000").unwrap();
    if request != "idle" {
        server.write_all(&request.as_bytes()[..1]).unwrap();
    }
    let _ = server.read_exact(&mut [0]);
}

#[inline(never)]
fn follow(events: &Mutex<mpsc::Receiver<[u8; 1]>>) -> [u8; 1] {
    events.lock().unwrap().recv().unwrap()
}

fn main() {
    let args: Vec<String> = env::args().collect();
    if args[1] == "ask" {
        return args[2..].iter().for_each(|request| ask(request));
    }
    let (sender, receiver) = mpsc::channel::<TcpStream>();
    let (publisher, events) = mpsc::channel();
    let shared = Arc::new((Mutex::new(receiver), Mutex::new(events), Mutex::new(vec![])));
    for _ in 0..args[1].parse().unwrap() {
        let (shared, publisher) = (shared.clone(), publisher.clone());
        thread::spawn(move || loop {
            let (receiver, events, parked) = &*shared;
            let mut client = receiver.lock().unwrap().recv().unwrap();
            let mut request = [0];
            loop {
                if &request == b"w" {
                    request = events.lock().unwrap().recv().unwrap();
                } else if &request == b"f" {
                    request = follow(events);
                }
                let mut guard = parked.lock().unwrap();
                match &request {
                    b"o" => client.write_all(b"k").unwrap(),
                    b"e" => break publisher.send(*b"o").unwrap(),
                    b"p" => break guard.push(client),
                    b"t" => parked.lock().unwrap().clear(), // the second lock
                    _ => {}
                }
                drop(guard);
                if client.read_exact(&mut request).is_err() {
                    break;
                }
            }
        });
    }
    for client in TcpListener::bind("127.0.0.1:7000").unwrap().incoming() {
        sender.send(client.unwrap()).unwrap();
    }
}
