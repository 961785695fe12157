//! A mail server on this machine that answers like Exchange Online or Gmail where they differ from Dovecot.
//! It has the commands that a program needs to read a mailbox, and it can simulate failures.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufRead as _, BufReader, Write as _};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tlog::b64;

/// The service that the server imitates.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MailProvider {
    /// Accepts only tokens, does not keep keywords, and moves messages.
    Exchange,
    /// Accepts passwords and tokens and keeps keywords, but a search by keyword finds nothing.
    Gmail,
}

/// How a command fails.
#[derive(Debug, Clone)]
pub enum MailFailure {
    /// Answers `NO` with this text.
    Refusal(&'static str),
    /// Answers `BYE` with this text and closes the connection.
    Bye(&'static str),
    /// Closes the connection without an answer.
    Disconnect,
}

#[derive(Debug)]
pub struct MailServer {
    /// Its port on the loopback interface.
    pub port: u16,
    state: Arc<Mutex<State>>,
}

#[derive(Debug)]
struct State {
    provider: MailProvider,
    secret: String,
    folders: BTreeMap<String, BTreeMap<u32, Message>>,
    last_uid: u32,
    failure: Option<(String, MailFailure)>,
    commands: Vec<String>,
}

#[derive(Debug)]
struct Message {
    bytes: Vec<u8>,
    flags: BTreeSet<String>,
}

/// The answer to a command: its untagged lines and its result.
type Reply = (Vec<u8>, String);

impl MailServer {
    /// Starts one whose user has this password or token, with these messages in the inbox.
    pub fn start(
        provider: MailProvider,
        secret: &str,
        mails: impl IntoIterator<Item = Vec<u8>>,
    ) -> io::Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let state = State {
            provider,
            secret: secret.to_owned(),
            folders: BTreeMap::from([("INBOX".to_owned(), BTreeMap::new())]),
            last_uid: 0,
            failure: None,
            commands: Vec::new(),
        };
        let server = Self {
            port: listener.local_addr()?.port(),
            state: Arc::new(Mutex::new(state)),
        };
        for mail in mails {
            server.receive(mail);
        }
        let state = Arc::clone(&server.state);
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let state = Arc::clone(&state);
                std::thread::spawn(move || serve(&state, stream));
            }
        });
        Ok(server)
    }

    /// Adds a message to the inbox.
    pub fn receive(&self, mail: Vec<u8>) {
        self.receive_in("INBOX", mail);
    }

    /// Adds a message to a folder, and makes the folder if it is missing.
    pub fn receive_in(&self, folder: &str, mail: Vec<u8>) {
        let mut state = lock(&self.state);
        state.last_uid += 1;
        let number = state.last_uid;
        let flags = BTreeSet::new();
        let messages = state.folders.entry(folder.to_owned()).or_default();
        messages.insert(number, Message { bytes: mail, flags });
    }

    /// Commands that begin with `command` fail from now on.
    pub fn fail(&self, command: &str, failure: MailFailure) {
        lock(&self.state).failure = Some((command.to_owned(), failure));
    }

    pub fn stop_failing(&self) {
        lock(&self.state).failure = None;
    }

    /// The number of messages in a folder, by its name on the wire. `None` if there is no such folder.
    pub fn message_count(&self, folder: &str) -> Option<usize> {
        lock(&self.state).folders.get(folder).map(BTreeMap::len)
    }

    /// Every command received so far, without its tag.
    pub fn received_commands(&self) -> Vec<String> {
        lock(&self.state).commands.clone()
    }
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Serves one connection until it ends. A connection that ends is not an error.
fn serve(state: &Mutex<State>, stream: TcpStream) -> io::Result<()> {
    let mut writer = stream.try_clone()?;
    let mut lines = BufReader::new(stream).lines();
    let mut folder = String::new();
    writer.write_all(b"* OK The service is ready.\r\n")?;
    while let Some(line) = lines.next() {
        let line = line?;
        let (tag, command) = line.split_once(' ').unwrap_or((&line, ""));
        lock(state).commands.push(command.to_owned());
        let failure = lock(state).failure.clone();
        let failure = failure.filter(|(failing, _)| command.starts_with(failing.as_str()));
        let (untagged, result) = match failure {
            Some((_, MailFailure::Disconnect)) => return Ok(()),
            Some((_, MailFailure::Bye(why))) => {
                return write!(writer, "* BYE {why}\r\n");
            }
            Some((_, MailFailure::Refusal(why))) => (Vec::new(), format!("NO {why}")),
            None if command.starts_with("AUTHENTICATE ") => {
                writer.write_all(b"+ \r\n")?;
                let answer = lines.next().transpose()?.unwrap_or_default();
                let is_valid = lock(state).accepts_credentials(command, &answer);
                if !is_valid && command.ends_with("XOAUTH2") {
                    write!(writer, "+ {}\r\n", b64::encode(r#"{"status":"400"}"#))?;
                    lines.next().transpose()?;
                }
                (Vec::new(), sign_in_result(is_valid))
            }
            None => lock(state).answer(command, &mut folder),
        };
        writer.write_all(&untagged)?;
        write!(writer, "{tag} {result}\r\n")?;
    }
    Ok(())
}

fn sign_in_result(is_valid: bool) -> String {
    let answer = if is_valid {
        "OK Success"
    } else {
        "NO [AUTHENTICATIONFAILED] Invalid credentials (Failure)"
    };
    answer.to_owned()
}

impl State {
    fn accepts_credentials(&self, command: &str, answer: &str) -> bool {
        let answer = b64::decode(answer).unwrap_or_default();
        let answer = String::from_utf8_lossy(&answer).into_owned();
        if command.ends_with("XOAUTH2") {
            answer.ends_with(&format!("\x01auth=Bearer {}\x01\x01", self.secret))
        } else {
            self.provider == MailProvider::Gmail && answer.ends_with(&format!("\0{}", self.secret))
        }
    }

    fn answer(&mut self, command: &str, folder: &mut String) -> Reply {
        let last_argument = command.split('"').nth_back(1).unwrap_or_default();
        let mut words = command.split(' ');
        let verb = match words.next().unwrap_or_default() {
            "UID" => words.next().unwrap_or_default(),
            verb => verb,
        };
        let uid_set = words.next().unwrap_or_default();
        match verb {
            "LOGIN" => {
                let is_valid = self.provider == MailProvider::Gmail && last_argument == self.secret;
                (Vec::new(), sign_in_result(is_valid))
            }
            "SELECT" => self.select(last_argument, folder),
            "CREATE" => {
                self.folders.entry(last_argument.to_owned()).or_default();
                ok_reply("")
            }
            "LIST" => {
                // Gmail translates the name of its junk folder, and marks it.
                let line = |name: &String| {
                    let mark = if name.starts_with("[Gmail]/") {
                        r" \Junk"
                    } else {
                        ""
                    };
                    format!("* LIST (\\HasNoChildren{mark}) \"/\" \"{name}\"\r\n")
                };
                ok_reply(&self.folders.keys().map(line).collect::<String>())
            }
            "SEARCH" => self.search(folder, command),
            "FETCH" => self.fetch(folder, uid_set, command),
            "STORE" => self.store(folder, uid_set, command),
            "MOVE" => self.move_messages(folder, uid_set, last_argument),
            "NOOP" | "LOGOUT" => ok_reply(""),
            _ => bad_reply(),
        }
    }

    fn select(&self, name: &str, folder: &mut String) -> Reply {
        let Some(messages) = self.folders.get(name) else {
            return (Vec::new(), format!("NO {name} doesn't exist."));
        };
        name.clone_into(folder);
        let keywords = match self.provider {
            MailProvider::Exchange => "$MDNSent",
            MailProvider::Gmail => r"$NotPhishing $Phishing \*",
        };
        ok_reply(&format!(
            "* {} EXISTS\r\n* 0 RECENT\r\n* FLAGS (\\Seen \\Answered \\Flagged \\Deleted \\Draft)\r\n\
             * OK [PERMANENTFLAGS (\\Seen \\Answered \\Flagged \\Deleted \\Draft {keywords})] Permanent flags\r\n\
             * OK [UIDVALIDITY 14] UIDVALIDITY value\r\n",
            messages.len()
        ))
    }

    fn search(&self, folder: &str, command: &str) -> Reply {
        let by_keyword = command.contains("KEYWORD");
        if by_keyword && self.provider == MailProvider::Exchange {
            return bad_reply();
        }
        let messages = self.folders.get(folder).into_iter();
        let uids = messages.flat_map(BTreeMap::keys).filter(|_| !by_keyword);
        let uids: Vec<String> = uids.map(u32::to_string).collect();
        let untagged = format!("* SEARCH {}", uids.join(" "));
        ok_reply(&format!("{}\r\n", untagged.trim_end()))
    }

    fn fetch(&self, folder: &str, uid_set: &str, command: &str) -> Reply {
        let mut untagged = Vec::new();
        let messages = self.folders.get(folder).into_iter().flatten();
        for (number, message) in messages.filter(|(number, _)| set_contains(uid_set, **number)) {
            let flags: Vec<&str> = message.flags.iter().map(String::as_str).collect();
            let flags = flags.join(" ");
            untagged.extend(format!("* {number} FETCH (UID {number} FLAGS ({flags})").bytes());
            if command.contains("BODY.PEEK[]") {
                untagged.extend(format!(" BODY[] {{{}}}\r\n", message.bytes.len()).bytes());
                untagged.extend(&message.bytes);
            }
            untagged.extend(b")\r\n");
        }
        (untagged, "OK FETCH completed.".to_owned())
    }

    fn store(&mut self, folder: &str, uid_set: &str, command: &str) -> Reply {
        let flags = command.rsplit('(').next().unwrap_or_default();
        let flags = flags.trim_end_matches(')').split(' ');
        let flags: Vec<String> = flags.map(str::to_owned).collect();
        if self.provider == MailProvider::Exchange
            && flags.iter().any(|flag| !flag.starts_with('\\'))
        {
            return bad_reply();
        }
        let messages = self.folders.get_mut(folder).into_iter().flatten();
        for (_, message) in messages.filter(|(number, _)| set_contains(uid_set, **number)) {
            message.flags.extend(flags.iter().cloned());
        }
        ok_reply("")
    }

    fn move_messages(&mut self, folder: &str, uid_set: &str, destination: &str) -> Reply {
        if !self.folders.contains_key(destination) {
            let why = "NO [TRYCREATE] The requested folder could not be found.";
            return (Vec::new(), why.to_owned());
        }
        let Some(messages) = self.folders.get_mut(folder) else {
            return bad_reply();
        };
        let moved: Vec<u32> = messages.keys().copied().collect();
        let moved = moved
            .into_iter()
            .filter(|number| set_contains(uid_set, *number));
        let moved: Vec<Message> = moved
            .filter_map(|number| messages.remove(&number))
            .collect();
        for message in moved {
            self.last_uid += 1;
            let target = self.folders.entry(destination.to_owned()).or_default();
            target.insert(self.last_uid, message);
        }
        ok_reply("")
    }
}

/// Whether a set of messages such as `1,4` or `1:*` has this one.
fn set_contains(uid_set: &str, number: u32) -> bool {
    uid_set == "1:*" || uid_set.split(',').any(|name| name.parse() == Ok(number))
}

fn ok_reply(untagged: &str) -> Reply {
    (untagged.as_bytes().to_vec(), "OK completed.".to_owned())
}

fn bad_reply() -> Reply {
    (Vec::new(), "BAD Command Argument Error. 11".to_owned())
}
