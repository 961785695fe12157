//! The settings of RocksDB, in one place because they decide a node's memory use and durability.
//!
//! An idle node stays far below 200 MiB. RocksDB uses at most the following memory of it: one block
//! cache for both databases, the log's write buffers, the state's write buffers, and the readers of
//! open tables, whose indexes and filters are in the block cache.

use rocksdb::{
    BlockBasedIndexType, BlockBasedOptions, Cache, DBCompressionType, DBRecoveryMode, LogLevel,
    Options,
};

const KIB: usize = 1 << 10;
const MIB: usize = 1 << 20;

/// Blocks of both databases. A night's whole state (a few tens of megabytes) need not fit: leaves
/// and nodes are written once and rarely read again.
const BLOCK_CACHE_BYTES: usize = 16 * MIB;
/// One write buffer of the log: about 30,000 entries of 500 bytes.
const LOG_BUFFER_BYTES: usize = 16 * MIB;
/// The log's buffers while older ones are being written out. Twice the size is the usual peak.
const LOG_BUFFER_COUNT: i32 = 3;
/// The write buffers of all tables of the state together.
const STATE_TOTAL_BYTES: usize = 16 * MIB;
/// One table's write buffer; the sum above is reached first.
const STATE_BUFFER_BYTES: usize = 8 * MIB;
/// Memory is taken in pieces of this size, so that a table with three rows costs little.
const ARENA_BLOCK: usize = 64 * KIB;
/// Write-ahead logs kept before the oldest buffer is written out, which bounds a restart's replay.
const MAX_WAL_BYTES: u64 = 64 << 20;
/// Table files kept open in each database.
const MAX_OPEN_FILES: i32 = 128;
/// RocksDB's own text log.
const INFO_LOG_BYTES: usize = MIB;
const INFO_LOG_FILES: usize = 3;

/// The caches that the two databases of a node share.
#[derive(Clone, derive_more::Debug)]
#[debug("Memory({} bytes cached)", self.0.get_usage())]
pub(crate) struct BlockCache(Cache);

impl BlockCache {
    pub(crate) fn new() -> Self {
        Self(Cache::new_lru_cache(BLOCK_CACHE_BYTES))
    }

    fn table_options(&self) -> BlockBasedOptions {
        let mut table = BlockBasedOptions::default();
        table.set_block_cache(&self.0);
        // They count towards the cache's size, which is therefore the limit.
        table.set_cache_index_and_filter_blocks(true);
        table.set_pin_l0_filter_and_index_blocks_in_cache(true);
        table
    }
}

/// How the log database opens a write-ahead log that cannot be read to its end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TornTailPolicy {
    /// Accepts only a file that was cut inside its last record. Anything else is examined first.
    Strict,
    /// Ends the log at the first bad record. For use after a power cut in the middle of a write.
    CutAtDamage,
}

/// The options of the log database: sequential keys, each written once, rarely read, and removed
/// from the front.
pub(crate) fn log(
    cache: &BlockCache,
    create: bool,
    tail: TornTailPolicy,
) -> Result<Options, rocksdb::Error> {
    let mut options = common(create);
    options.set_wal_recovery_mode(match tail {
        TornTailPolicy::Strict => DBRecoveryMode::TolerateCorruptedTailRecords,
        TornTailPolicy::CutAtDamage => DBRecoveryMode::PointInTime,
    });
    if tail == TornTailPolicy::Strict {
        // In addition to the mark, this detects write-ahead logs that are missing altogether. There
        // is no typed option for it.
        options = options.get_options_from_string("track_and_verify_wals=true")?;
    }
    options.set_write_buffer_size(LOG_BUFFER_BYTES);
    options.set_max_write_buffer_number(LOG_BUFFER_COUNT);
    // Entries are short-lived, so compressing them would be wasted work.
    options.set_compression_type(DBCompressionType::None);
    // Writes must not wait for compaction, because a stalled log costs the node its leadership.
    options.set_level_zero_slowdown_writes_trigger(64);
    options.set_level_zero_stop_writes_trigger(128);
    options.set_recycle_log_file_num(0);
    options.set_block_based_table_factory(&cache.table_options());
    Ok(options)
}

/// The options of the state database: many small tables, point reads and short scans.
pub(crate) fn state(cache: &BlockCache, create: bool) -> Result<Options, rocksdb::Error> {
    // When a snapshot ends, RocksDB rewrites each new file that has no older one below it. Every request takes a
    // snapshot, so most rows would be written twice. That can wait a day. There is no typed option for it.
    let mut options =
        common(create).get_options_from_string("bottommost_file_compaction_delay=86400")?;
    // A lost end is applied again from the log, so the state may end at the damage.
    options.set_wal_recovery_mode(DBRecoveryMode::PointInTime);
    options.set_db_write_buffer_size(STATE_TOTAL_BYTES);
    options.set_write_buffer_size(STATE_BUFFER_BYTES);
    options.set_max_write_buffer_number(2);
    options.set_compression_type(DBCompressionType::Lz4);
    let mut table = cache.table_options();
    // Ten bits a key cause one needless block read in a hundred lookups of missing keys. Most
    // lookups for a new report are for keys that do not exist yet.
    table.set_bloom_filter(10.0, false);
    // Partitioned, because a lookup needs only one partition. The whole filter of a table is a
    // megabyte: from a hundred thousand leaves on, whole filters pushed each other out of the
    // cache, and every lookup read one again.
    table.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
    table.set_partition_filters(true);
    table.set_pin_top_level_index_and_filter(true);
    options.set_block_based_table_factory(&table);
    Ok(options)
}

fn common(create: bool) -> Options {
    let mut options = Options::default();
    options.create_if_missing(create);
    options.create_missing_column_families(true);
    options.set_paranoid_checks(true);
    options.set_avoid_unnecessary_blocking_io(true);
    options.set_arena_block_size(ARENA_BLOCK);
    options.set_max_total_wal_size(MAX_WAL_BYTES);
    options.set_max_open_files(MAX_OPEN_FILES);
    options.set_max_background_jobs(2);
    // Table files are flushed while they are written, not in one burst that would delay an fsync of
    // the log.
    options.set_bytes_per_sync(1 << 20);
    options.set_log_level(LogLevel::Warn);
    options.set_max_log_file_size(INFO_LOG_BYTES);
    options.set_keep_log_file_num(INFO_LOG_FILES);
    options.set_stats_dump_period_sec(0);
    options.set_stats_persist_period_sec(0);
    options
}

#[cfg(test)]
mod tests {
    use rocksdb::{DB, WaitForCompactOptions};

    use super::*;

    #[test]
    fn reading_the_state_rewrites_no_new_file() {
        let folder = tempfile::tempdir().unwrap();
        let options = state(&BlockCache::new(), true).unwrap();
        let database = DB::open_cf_with_opts(&options, folder.path(), [("leaf", options.clone())]);
        let database = database.unwrap();
        let leaves = database.cf_handle("leaf").unwrap();
        let file_names = || {
            let files = database.live_files().unwrap().into_iter();
            files.map(|file| file.name).collect::<Vec<_>>()
        };
        database.put_cf(leaves, "first", "report").unwrap();
        database.flush_cf(leaves).unwrap();
        let written = file_names();
        assert_eq!(written.len(), 1);

        database.put_cf(leaves, "second", "report").unwrap();
        drop(database.snapshot());
        let waiting = database.wait_for_compact(&WaitForCompactOptions::default());
        waiting.unwrap();
        assert_eq!(file_names(), written);
    }
}
