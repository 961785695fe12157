//! Records panics in tasks. The runtime catches a panic and continues without the task, so it would
//! otherwise go unnoticed.

use std::panic;
use std::sync::{Arc, Mutex};

/// The panics of this process since the start of the recording.
pub struct Panics(Arc<Mutex<Vec<String>>>);

impl Panics {
    /// Starts recording. The previous panic hook is still called.
    pub fn watch() -> Self {
        let messages = Arc::new(Mutex::new(Vec::new()));
        let before = panic::take_hook();
        let hook_messages = Arc::clone(&messages);
        panic::set_hook(Box::new(move |panic| {
            hook_messages.lock().unwrap().push(panic.to_string());
            before(panic);
        }));
        Self(messages)
    }

    /// The panics since the last call.
    pub fn take(&self) -> Vec<String> {
        std::mem::take(&mut *self.0.lock().unwrap())
    }
}
