//! The pages that this program contains, and their form on another web server.

use std::path::Path;

use assets::pages::{PageFiles, security_policy};

/// The endings of compressed copies. They are not written, because web servers compress files themselves.
const COMPRESSED: [&str; 2] = [".br", ".gz"];

/// Every file by its name, without the compressed copies.
pub fn uncompressed_files() -> impl Iterator<Item = (String, Vec<u8>)> {
    let names =
        PageFiles::iter().filter(|name| !COMPRESSED.iter().any(|suffix| name.ends_with(suffix)));
    names.filter_map(|name| Some((name.to_string(), PageFiles::get(&name)?.data.into_owned())))
}

/// A file as `tally pages export` writes it for these nodes.
pub fn exported_file(name: &str, file: &[u8], nodes: &[String]) -> Vec<u8> {
    if Path::new(name).extension().is_some_and(|it| it == "html") {
        with_nodes(&String::from_utf8_lossy(file), nodes).into_bytes()
    } else if name == "worker.js" {
        // Browsers fetch the pages again when this file has changed.
        [file, format!("\n// {}\n", nodes.join(" ")).as_bytes()].concat()
    } else {
        file.to_vec()
    }
}

/// The nodes that an exported page names. `None` unless they are plain addresses, which cannot hide a script.
pub(crate) fn exported_nodes(html: &str) -> Option<Vec<String>> {
    let (_, rest) = html.split_once("<meta name=\"tally-nodes\" content=\"")?;
    let (nodes, _) = rest.split_once('"')?;
    let is_plain =
        |character: char| character.is_ascii_alphanumeric() || "-._:[]".contains(character);
    let address = |node: &str| {
        let is_address = node.strip_prefix("https://")?.chars().all(is_plain);
        is_address.then(|| node.to_owned())
    };
    nodes.split(' ').map(address).collect()
}

/// Adds the nodes' addresses to a page, and a policy that allows requests only to them.
fn with_nodes(html: &str, nodes: &[String]) -> String {
    let charset = "<meta charset=\"utf-8\">";
    let first_node = nodes.first().map_or("", String::as_str);
    let head = format!(
        "{charset}\n<meta http-equiv=\"Content-Security-Policy\" content=\"{}\">\n\
         <meta name=\"referrer\" content=\"no-referrer\">\n\
         <meta name=\"tally-nodes\" content=\"{}\">",
        security_policy(nodes),
        nodes.join(" ")
    );
    html.replacen(charset, &head, 1)
        .replace("href=\"/v1/", &format!("href=\"{first_node}/v1/"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_from_elsewhere_talks_to_the_nodes_and_to_nobody_else() {
        let nodes = ["https://n1.example:7100", "https://n2.example"].map(ToOwned::to_owned);
        let html = "<head>\n<meta charset=\"utf-8\">\n<a href=\"/v1/exports/csv\">";
        let page = with_nodes(html, &nodes);
        let connect = "connect-src 'self' https://n1.example:7100 https://n2.example;";
        assert!(page.contains(connect), "{page}");
        assert!(
            page.contains("<a href=\"https://n1.example:7100/v1/exports/csv\">"),
            "{page}"
        );
        assert!(!page.contains("unsafe") && !page.contains("{{"), "{page}");
    }
}
