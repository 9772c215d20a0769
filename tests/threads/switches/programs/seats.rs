// A check and its act are in two sections of one mutex.
use std::sync::{Arc, Mutex};
fn main() {
    let seats = Arc::new(Mutex::new(1i32));
    let buyers: Vec<_> = (0..2).map(|_| {
        let seats = seats.clone();
        std::thread::spawn(move || {
            let free = *seats.lock().unwrap() > 0;
            if free { *seats.lock().unwrap() -= 1; }
        })
    }).collect();
    for b in buyers { b.join().unwrap(); }
    assert_eq!(*seats.lock().unwrap(), 0);
}
