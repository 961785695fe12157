//! How a procedure tells what it is doing. Libraries print nothing themselves.

/// Takes a procedure's sentences as soon as they are known, because they may explain an error that follows.
pub trait Narrator: Copy + Send + Sync + 'static {
    /// A step or its outcome. The user may have asked for none of these.
    fn say(self, text: &str);

    /// Something that the user must know, even if the procedure succeeds.
    fn warn(self, text: &str);
}
