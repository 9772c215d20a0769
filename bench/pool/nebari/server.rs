//! Nebari, with one tree that another thread compacts.
use json::{object, JsonValue};
use nebari::io::fs::StdFile;
use nebari::tree::{Root, Unversioned, Versioned};
use nebari::{ChunkCache, Config, Error, Tree};
use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::time::Duration;

fn setting(name: &str) -> u64 {
    std::env::var(name).expect(name).parse().expect(name)
}

fn perform<R: Root>(tree: &Tree<R, StdFile>, request: &JsonValue) -> Result<JsonValue, Error> {
    let key = request["key"].to_string().into_bytes();
    let mut answer = object! {type: format!("{}_ok", request["type"])};
    if request["type"] == "write" {
        tree.set(key, request["value"].to_string().into_bytes())?;
    } else if request["type"] == "delete" {
        tree.remove(&key)?;
    } else {
        answer["value"] = tree.get(&key)?.map(|value| String::from_utf8_lossy(&value).into_owned()).into();
    }
    Ok(answer)
}

fn converse<R: Root>(tree: &Tree<R, StdFile>, mut stream: &TcpStream) -> Option<()> {
    for line in BufReader::new(stream).lines() {
        let request = json::parse(&line.ok()?).ok()?;
        let answer = perform(tree, &request).unwrap_or_else(|error| object! {type: "error", text: error.kind.to_string()});
        stream.write_all(format!("{answer}\n").as_bytes()).ok()?;
    }
    None
}

fn serve<R: Root>(tree: Tree<R, StdFile>) -> Result<(), Error> {
    let tree = &tree;
    let listener = TcpListener::bind("127.0.0.1:7001")?;
    std::thread::scope(|threads| {
        threads.spawn(|| loop {
            std::thread::sleep(Duration::from_millis(setting("COMPACT_MS")));
            if let Err(error) = tree.compact() {
                eprintln!("compact: {}", error.kind);
            }
        });
        for stream in listener.incoming().flatten() {
            threads.spawn(move || converse(tree, &stream));
        }
    });
    Ok(())
}

fn run() -> Result<(), Error> {
    let mut config = Config::default_for("data");
    if setting("CACHED_CHUNKS") > 0 {
        config = config.cache(ChunkCache::new(setting("CACHED_CHUNKS") as usize, 65536));
    }
    let roots = config.open()?;
    match setting("VERSIONED") {
        0 => serve(roots.tree(Unversioned::tree("kv"))?),
        _ => serve(roots.tree(Versioned::tree("kv"))?),
    }
}

fn main() {
    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        report(panic);
        std::process::abort()
    }));
    if let Err(error) = run() {
        eprintln!("open: {}", error.kind);
        std::process::exit(1);
    }
}
