// The lookup checks and reads under two separate locks. Without optimisation both take the lock in one function.
use std::collections::HashMap;
use std::sync::{Arc, Mutex};

fn main() {
    let cache = Arc::new(Mutex::new(HashMap::from([(1, 2)])));
    let shared = cache.clone();
    let evictor = std::thread::spawn(move || {
        shared.lock().unwrap().remove(&1); // mark: evict
    });
    let is_cached = cache.lock().unwrap().contains_key(&1); // mark: check
    if is_cached {
        println!("{}", cache.lock().unwrap()[&1]); // mark: read
    }
    evictor.join().unwrap();
}
