//! A bounded cache of recent results. When its younger generation is full, that one replaces the older.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Mutex;

use crate::mutex::lock;

/// Two generations of at most `capacity` entries each.
#[derive(Debug)]
pub(crate) struct RecentCache<K, V> {
    generations: Mutex<Generations<K, V>>,
}

#[derive(Debug)]
struct Generations<K, V> {
    capacity: usize,
    young: HashMap<K, V>,
    old: HashMap<K, V>,
}

impl<K: Eq + Hash, V: Clone> RecentCache<K, V> {
    /// An empty cache.
    pub(crate) fn new(capacity: usize) -> Self {
        let generations = Generations {
            capacity,
            young: HashMap::new(),
            old: HashMap::new(),
        };
        Self {
            generations: Mutex::new(generations),
        }
    }

    pub(crate) fn set_capacity(&self, capacity: usize) {
        lock(&self.generations).capacity = capacity;
    }

    pub(crate) fn get(&self, key: &K) -> Option<V> {
        let generations = lock(&self.generations);
        let found = generations.young.get(key);
        found.or_else(|| generations.old.get(key)).cloned()
    }

    pub(crate) fn put(&self, key: K, value: V) {
        let mut generations = lock(&self.generations);
        if generations.young.len() >= generations.capacity {
            generations.old = std::mem::take(&mut generations.young);
        }
        generations.young.insert(key, value);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_are_known_and_the_oldest_forgotten() {
        let recent = RecentCache::new(4);
        for key in 0..10 {
            recent.put(key, key * 2);
        }
        let known: Vec<i32> = (0..10).filter_map(|key| recent.get(&key)).collect();
        assert_eq!(known, [8, 10, 12, 14, 16, 18]);
    }
}
