//! A server for kvclient on raft-engine. Each key is a Raft group. A put appends an entry to the group's log, and
//! compacts all but the last few. A scan reads those, and answers with the last.
#[cfg(feature = "broken")]
use broken::*;
#[cfg(feature = "fixed")]
use fixed::*;
use protobuf::well_known_types::Field;
use std::io::{BufRead, BufReader, Write};

const KEPT_ENTRIES: u64 = 20;

/// An entry must be a protobuf message. This one has a number and a text, and needs no generated code.
struct Entries;

impl MessageExt for Entries {
    type Entry = Field;

    fn index(entry: &Field) -> u64 {
        entry.number as u64
    }
}

fn first_kept(last: u64) -> u64 {
    last.saturating_sub(KEPT_ENTRIES) + 1
}

fn put(engine: &Engine, group: u64, value: &str) -> Result<String> {
    let index = engine.last_index(group).unwrap_or(0) + 1;
    let entry = Field { number: index as i32, name: value.into(), ..Default::default() };
    let mut batch = LogBatch::default();
    batch.add_entries::<Entries>(group, &[entry])?;
    batch.add_command(group, Command::Compact { index: first_kept(index) });
    engine.write(&mut batch, true)?;
    Ok("ok\n".into())
}

fn scan(engine: &Engine) -> Result<String> {
    let mut reply = String::new();
    let mut groups = engine.raft_groups();
    groups.sort();
    for group in groups {
        let Some(last) = engine.last_index(group) else { continue };
        for index in first_kept(last)..=last {
            let Some(entry) = engine.get_entry::<Entries>(group, index)? else {
                return Err(Error::Corruption(format!("group {group} has lost entry {index} of {last}")));
            };
            if index == last {
                reply += &format!("{group} {}\n", entry.name.trim_end_matches('.'));
            }
        }
    }
    Ok(reply + "end\n")
}

fn main() -> Result<()> {
    // Small files make a short run purge and rewrite them.
    let engine = Engine::open(Config {
        dir: "data".into(),
        target_file_size: ReadableSize::kb(128),
        purge_threshold: ReadableSize::kb(256),
        batch_compression_threshold: ReadableSize(0),
        enable_log_recycle: false,
        recovery_threads: 1,
        ..Default::default()
    })?;
    for directory in ["data", "."] {
        std::fs::File::open(directory)?.sync_all()?;
    }
    for stream in std::net::TcpListener::bind("127.0.0.1:7001")?.incoming().flatten() {
        for line in BufReader::new(&stream).lines().map_while(|line| line.ok()) {
            let reply = match line.split(' ').collect::<Vec<_>>()[..] {
                ["put", key, value] => put(&engine, key.parse().unwrap(), value)?,
                _ => scan(&engine)?,
            };
            let _ = (&stream).write_all(reply.as_bytes());
            engine.purge_expired_files()?;
        }
    }
    Ok(())
}
