#![cfg(test)]

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};

static PREPARED: AtomicBool = AtomicBool::new(false);
static TOTAL: AtomicUsize = AtomicUsize::new(0);

#[test]
fn healthy() {
    PREPARED.store(true, SeqCst);
    assert!(std::env::var("CARGO_MANIFEST_DIR").is_ok());
}

#[test]
fn flaky() {
    let add = || TOTAL.store(TOTAL.load(SeqCst) + 1, SeqCst);
    for thread in [std::thread::spawn(add), std::thread::spawn(add)] {
        thread.join().unwrap();
    }
    assert!(TOTAL.load(SeqCst) == 2, "lost an update");
}

#[test]
fn needs_other() {
    assert!(PREPARED.load(SeqCst), "not prepared");
}

#[test]
#[ignore]
fn skipped() {}

#[test]
fn wrong() {
    panic!("wrong answer");
}
