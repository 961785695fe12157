//! Runs a real mail server, Debian's Dovecot, with received mails.

use std::fs::Permissions;
use std::os::unix::fs::{PermissionsExt, chown};
use std::path::Path;
use std::time::Duration;

use rustix::process::{Signal, getegid, geteuid};
use testkit::Program;
use tests::ports;
use tests::process::ChildProcess;
use tokio::process::Command;

/// The user who owns the mails. Dovecot refuses to read mails as root.
const NOBODY: u32 = 65_534;

pub(crate) struct Dovecot {
    process: ChildProcess,
    pub(crate) port: u16,
}

impl Dovecot {
    /// Serves these mails from a folder, with the password `secret`.
    pub(crate) async fn serve(folder: &Path, mails: impl Iterator<Item = String>) -> Self {
        let as_root = geteuid().is_root();
        put_mails(folder, mails, as_root);
        let port = ports::reserve(1).unwrap()[0].port();
        let configuration = configuration(folder, port, as_root);
        let file = folder.join("dovecot.conf");
        std::fs::write(&file, configuration).unwrap();
        let mut command = Command::new("dovecot");
        command.arg("-F").arg("-c").arg(&file);
        let mut process = ChildProcess::spawn(command, &folder.join("printed")).unwrap();
        while tokio::net::TcpStream::connect(("127.0.0.1", port))
            .await
            .is_err()
        {
            let has_ended = process.exit_status().unwrap().is_some();
            assert!(!has_ended, "{}", process.printed().unwrap());
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
        Self { process, port }
    }

    pub(crate) fn stop(&self) {
        self.process.signal(Signal::TERM).unwrap();
    }
}

/// The settings for the installed version. Dovecot 2.4 refuses many settings of 2.3.
fn configuration(folder: &Path, port: u16, as_root: bool) -> String {
    let base = folder.display();
    let first_line = |program, option| {
        let printed = Program::new(program).arg(option).run().exits(0).stdout;
        printed.trim_end().to_owned()
    };
    let (uid, gid, accounts) = if as_root {
        (NOBODY, NOBODY, String::new())
    } else {
        let user = first_line("id", "-un");
        let group = first_line("id", "-gn");
        let accounts = format!(
            "default_internal_user = {user}\ndefault_internal_group = {group}\ndefault_login_user = {user}\n\
             service anvil {{\n  chroot =\n}}\n"
        );
        (geteuid().as_raw(), getegid().as_raw(), accounts)
    };
    let version_settings = if first_line("dovecot", "--version").starts_with("2.3") {
        format!(
            "disable_plaintext_auth = no\nmail_location = maildir:{base}/mail\n\
             passdb {{\n  driver = static\n  args = password=secret\n}}\n"
        )
    } else {
        format!(
            "dovecot_config_version = 2.4.0\ndovecot_storage_version = 2.4.0\n\
             auth_allow_cleartext = yes\nmail_driver = maildir\nmail_path = {base}/mail\n\
             passdb static {{\n  password = secret\n}}\n"
        )
    };
    format!(
        "{version_settings}{accounts}protocols = imap\nlisten = 127.0.0.1\nssl = no\n\
         base_dir = {base}/run\nstate_dir = {base}/state\nlog_path = {base}/log\n\
         mail_uid = {uid}\nmail_gid = {gid}\nmail_home = {base}\n\
         first_valid_uid = 1\nmail_max_userip_connections = 50\n\
         service imap-login {{\n  chroot =\n  inet_listener imap {{\n    port = {port}\n  }}\n}}\n"
    )
}

/// Stores the mails as a receiving server would.
fn put_mails(folder: &Path, mails: impl Iterator<Item = String>, as_root: bool) {
    let mailbox = folder.join("mail");
    let mut written = vec![folder.to_owned(), mailbox.clone()];
    for name in ["new", "cur", "tmp"] {
        std::fs::create_dir_all(mailbox.join(name)).unwrap();
        written.push(mailbox.join(name));
    }
    for (number, mail) in mails.enumerate() {
        let file = mailbox.join(format!("new/{}.{number}.desk", 1_000_000 + number));
        std::fs::write(&file, mail).unwrap();
        written.push(file);
    }
    std::fs::set_permissions(folder, Permissions::from_mode(0o755)).unwrap();
    for file in written.iter().filter(|_| as_root) {
        chown(file, Some(NOBODY), Some(NOBODY)).unwrap();
    }
}
