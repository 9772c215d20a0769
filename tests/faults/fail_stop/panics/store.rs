//! Writes to a log once. The argument says how the program panics if that fails.
use std::{env, fs::File, io::Write, thread::sleep, time::Duration};

fn main() {
    let mut file = File::create("log").unwrap();
    sleep(Duration::from_millis(100));
    let result = file.write_all(b"x");
    let error = match &result {
        Ok(()) => return sleep(Duration::from_secs(3600)),
        Err(error) => error.to_string(),
    };
    match env::args().nth(1).unwrap().as_str() {
        "message" => result.unwrap(),
        "cause" => panic!("cannot append\n\nCaused by:\n    {}", error),
        "logged" => {
            eprintln!("ERROR cannot append: {}", error);
            panic!("cannot append");
        }
        "after-log" => eprintln!("WARN {}", error),
        "handling" => result.unwrap_or_else(|_| panic!("the index is ahead of the log")),
        "other-error" => drop(File::open("index").unwrap()),
        _ => {}
    }
    panic!("the index is ahead of the log");
}
