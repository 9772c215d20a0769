// Panics if it has an argument. Otherwise it outlives a thread that panics, and then fails without a panic.
fn load() {
    panic!("no footer");
}

fn main() {
    if std::env::args().len() > 1 {
        load();
    }
    assert!(std::thread::spawn(load).join().is_err());
    std::process::exit(1);
}
