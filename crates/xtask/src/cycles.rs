//! Finds cycles between sibling modules. If two modules need each other, neither can be read, moved
//! or tested without the other.
//!
//! Paths count as they are written, in `use`, in code and inside macros. Code that exists only for
//! tests does not count.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::anyhow;
use petgraph::algo::tarjan_scc;
use petgraph::graphmap::DiGraphMap;
use proc_macro2::{Delimiter, Group, Ident, Spacing, TokenStream, TokenTree};

/// The path of a module below its crate's root. The root has the empty path.
type ModulePath = Vec<String>;

/// The modules of one crate, and which of them name each other.
#[derive(Debug, Default)]
struct Crate {
    modules: BTreeSet<ModulePath>,
    /// Modules that only tests have.
    test_modules: BTreeSet<ModulePath>,
    /// Which module names which path.
    references: BTreeSet<(ModulePath, ModulePath)>,
}

/// One sentence per cycle in these sources, each given as its path and its text.
pub(crate) fn problems(sources: &[(String, String)]) -> anyhow::Result<Vec<String>> {
    let mut crates: BTreeMap<&str, Crate> = BTreeMap::new();
    for (path, text) in sources {
        let Some((folder, file)) = path.split_once("/src/") else {
            continue;
        };
        // A program is a separate crate, and a small one.
        if file.starts_with("bin/") {
            continue;
        }
        let tokens = text
            .parse::<TokenStream>()
            .map_err(|error| anyhow!("{path}: {error}"))?;
        let module = module_path(file);
        let krate = crates.entry(folder).or_default();
        krate.collect_paths(&module, tokens);
        krate.modules.insert(module);
    }
    let problems = crates
        .iter()
        .flat_map(|(folder, krate)| krate.cycles(folder));
    Ok(problems.collect())
}

/// `cli/acts/mod.rs` and `cli/acts.rs` are both the module `cli::acts`.
fn module_path(file: &str) -> ModulePath {
    let stem = file.strip_suffix(".rs").unwrap_or(file);
    let mut path: ModulePath = stem.split('/').map(str::to_owned).collect();
    path.pop_if(|last| matches!(last.as_str(), "mod" | "lib" | "main"));
    path
}

impl Crate {
    /// Collects the paths that a module, or a part of one, names.
    fn collect_paths(&mut self, module: &ModulePath, tokens: TokenStream) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        let mut rest = tokens.as_slice();
        while let [first, after @ ..] = rest {
            rest = match (first, after) {
                (TokenTree::Punct(hash), [TokenTree::Group(attribute), item @ ..])
                    if hash.as_char() == '#' && is_for_tests(attribute) =>
                {
                    self.skip_item(module, item)
                }
                (
                    TokenTree::Ident(word),
                    [TokenTree::Ident(name), TokenTree::Group(body), after @ ..],
                ) if word == "mod" => {
                    self.collect_paths(&child(module, name), body.stream());
                    after
                }
                (TokenTree::Ident(word), after) => match path_start(module, word) {
                    Some(path) => self.follow_path(module, path, after),
                    None => after,
                },
                (TokenTree::Group(group), after) => {
                    self.collect_paths(module, group.stream());
                    after
                }
                (_, after) => after,
            };
        }
    }

    /// Skips an item that exists only for tests, to the end of its body or its semicolon.
    fn skip_item<'a>(&mut self, module: &ModulePath, item: &'a [TokenTree]) -> &'a [TokenTree] {
        let mut rest = item;
        while let [first, after @ ..] = rest {
            rest = after;
            match (first, after) {
                (TokenTree::Ident(word), [TokenTree::Ident(name), ..]) if word == "mod" => {
                    self.test_modules.insert(child(module, name));
                }
                (TokenTree::Punct(end), _) if end.as_char() == ';' => break,
                (TokenTree::Group(body), _) if body.delimiter() == Delimiter::Brace => break,
                _ => {}
            }
        }
        rest
    }

    /// Follows a path that began with `crate`, `super` or `self`, into every branch of a `use`.
    fn follow_path<'a>(
        &mut self,
        module: &ModulePath,
        mut path: ModulePath,
        mut rest: &'a [TokenTree],
    ) -> &'a [TokenTree] {
        while let [
            TokenTree::Punct(colon),
            TokenTree::Punct(colon2),
            next,
            after @ ..,
        ] = rest
        {
            if (colon.as_char(), colon.spacing(), colon2.as_char()) != (':', Spacing::Joint, ':') {
                break;
            }
            match next {
                TokenTree::Ident(name) if name == "super" => {
                    path.pop();
                }
                TokenTree::Ident(name) => path.push(name.to_string()),
                TokenTree::Group(branches) => {
                    self.follow_branches(module, &path, branches);
                    return after;
                }
                TokenTree::Punct(_) | TokenTree::Literal(_) => break,
            }
            rest = after;
        }
        self.references.insert((module.clone(), path));
        rest
    }

    /// Follows the paths in the braces of a `use`.
    fn follow_branches(&mut self, module: &ModulePath, path: &ModulePath, branches: &Group) {
        let tokens: Vec<TokenTree> = branches.stream().into_iter().collect();
        let comma = |token: &TokenTree| matches!(token, TokenTree::Punct(p) if p.as_char() == ',');
        for branch in tokens.split(comma) {
            if let [TokenTree::Ident(name), rest @ ..] = branch {
                self.follow_path(module, child(path, name), rest);
            }
        }
    }

    /// The modules that need each other, in every folder of the crate.
    fn cycles(&self, folder: &str) -> Vec<String> {
        let mut graphs: BTreeMap<&[String], DiGraphMap<&str, ()>> = BTreeMap::new();
        for (from, to) in &self.references {
            if self.is_test_module(from) {
                continue;
            }
            let common_depth = from.iter().zip(to).take_while(|(a, b)| a == b).count();
            let (parent, from) = from.split_at(common_depth);
            let (Some(from), Some(name)) = (from.first(), to.get(common_depth)) else {
                continue;
            };
            if self.modules.contains(&child_of(parent, name)) {
                let graph = graphs.entry(parent).or_default();
                graph.add_edge(from, name, ());
            }
        }
        let mut problems = Vec::new();
        for (parent, graph) in &graphs {
            let folder_path = [&[folder.to_owned(), "src".to_owned()], *parent].concat();
            for mut cycle in tarjan_scc(graph).into_iter().filter(|it| it.len() > 1) {
                cycle.sort_unstable();
                problems.push(format!(
                    "{}: {} need each other; move what they share into a module below them",
                    folder_path.join("/"),
                    cycle.join(", ")
                ));
            }
        }
        problems
    }

    fn is_test_module(&self, module: &[String]) -> bool {
        self.test_modules.iter().any(|it| module.starts_with(it))
    }
}

/// The module that this word refers to, if a path can begin with it.
fn path_start(module: &ModulePath, word: &Ident) -> Option<ModulePath> {
    match word.to_string().as_str() {
        "crate" => Some(ModulePath::new()),
        "self" => Some(module.clone()),
        "super" => module.split_last().map(|(_, parent)| parent.to_vec()),
        _ => None,
    }
}

fn child(module: &ModulePath, name: &Ident) -> ModulePath {
    child_of(module, &name.to_string())
}

fn child_of(module: &[String], name: &str) -> ModulePath {
    [module, &[name.to_owned()]].concat()
}

/// Whether this is `#[cfg(test)]` or a variant of it.
fn is_for_tests(attribute: &Group) -> bool {
    let text: String = attribute.to_string().split_whitespace().collect();
    ["[cfg(test", "[cfg(any(test", "[cfg(all(test"]
        .iter()
        .any(|start| text.starts_with(start))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(files: &[(&str, &str)]) -> Vec<String> {
        let sources: Vec<(String, String)> = files
            .iter()
            .map(|(path, text)| ((*path).to_owned(), (*text).to_owned()))
            .collect();
        problems(&sources).unwrap()
    }

    /// One module names the other in a `use`, and the other names the first inside a macro.
    #[test]
    fn two_siblings_that_need_each_other_are_found() {
        let files = [
            ("node/src/main.rs", "mod night; mod desk;"),
            (
                "node/src/night/mod.rs",
                "use crate::{clock, desk::{Desk, Seat}};",
            ),
            ("node/src/night/bell.rs", ""),
            (
                "node/src/desk.rs",
                "fn f() { print!(\"{}\", crate::night::bell::RING); }",
            ),
        ];
        assert_eq!(
            found(&files),
            [
                "node/src: desk, night need each other; move what they share into a module below them"
            ]
        );
    }

    /// A parent and its child, a test and the code that it tests, two crates: none of them is a
    /// cycle.
    #[test]
    fn cycles_exclude_parents_tests_and_other_crates() {
        let files = [
            ("a/src/lib.rs", "mod x; mod y; #[cfg(test)] mod suite;"),
            (
                "a/src/x/mod.rs",
                "use self::inner::Inner; #[cfg(test)] mod tests { use crate::y::Y; }",
            ),
            ("a/src/x/inner.rs", "use super::Outer;"),
            ("a/src/y.rs", "use super::x::Outer;"),
            ("a/src/suite.rs", "use crate::x::Outer; use crate::y::Y;"),
            ("b/src/x.rs", "use crate::y::Y;"),
        ];
        assert_eq!(found(&files), Vec::<String>::new());
    }
}
