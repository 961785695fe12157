//! Reads the fenced blocks of a manual page, so that a test can write its files and run its commands.

/// A fenced block of a page.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Block<'a> {
    /// The heading above it.
    pub section: &'a str,
    /// The text after the opening fence, such as `sh desk`.
    pub fence_label: &'a str,
    pub text: String,
}

/// The blocks of a page, in order.
pub fn blocks(page: &str) -> Vec<Block<'_>> {
    let mut blocks = Vec::new();
    let mut section = "";
    let mut open: Option<Block<'_>> = None;
    for line in page.lines() {
        let fence = line.strip_prefix("```");
        open = match (open, fence) {
            (None, Some(info)) => Some(Block {
                section,
                fence_label: info,
                text: String::new(),
            }),
            (None, None) => {
                let heading = line
                    .strip_prefix('#')
                    .map(|line| line.trim_start_matches('#'));
                section = heading.map_or(section, str::trim);
                None
            }
            (Some(block), Some(_)) => {
                blocks.push(block);
                None
            }
            (Some(mut block), None) => {
                block.text.extend([line, "\n"]);
                Some(block)
            }
        };
    }
    blocks
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Step {
    /// Write this text into this file.
    File {
        /// The path, as the page gives it.
        path: String,
        text: String,
    },
    Command(String),
}

/// The steps of a page, in order. A block whose fence has a language and a path (```` ```toml node.toml ````) is a
/// file. With `sh`, the second word names a machine instead. In a `console` block each line that begins with `$ ` is a
/// command, and the other lines are its output.
pub fn steps(page: &str) -> Vec<Step> {
    let steps = blocks(page).into_iter().flat_map(|block| {
        if let Some((language, path)) = block.fence_label.split_once(' ')
            && language != "sh"
        {
            let path = path.to_owned();
            let text = block.text;
            return vec![Step::File { path, text }];
        }
        let commands = block
            .text
            .lines()
            .filter_map(|line| line.strip_prefix("$ "));
        let commands = commands.filter(|_| block.fence_label == "console");
        commands
            .map(|line| Step::Command(line.to_owned()))
            .collect()
    });
    steps.collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_is_read_as_its_files_and_commands() {
        let page = "Write:\n\n```toml a/b.toml\nx = 1\n\ny = 2\n```\n$ no command\n```console\n$ one two\n\
                    its answer\n$ three\n```\n\n```\n$ neither\n```\n";
        let command = |text: &str| Step::Command(text.to_owned());
        let file = Step::File {
            path: "a/b.toml".to_owned(),
            text: "x = 1\n\ny = 2\n".to_owned(),
        };
        assert_eq!(steps(page), [file, command("one two"), command("three")]);
    }
}
