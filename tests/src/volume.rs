//! A file system for one node: an ext4 image, mounted in a separate mount namespace. A test can fill it completely or
//! make it fail without affecting other disks.
//!
//! A process keeps the namespace open, and ends when this program ends for any reason. The mount is removed with the
//! last process in the namespace. Root, a loop device, and the programs of util-linux and e2fsprogs are required.

use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use anyhow::{Context, ensure};
use rustix::fs::{FallocateFlags, fallocate, statvfs};

/// Mounts the image, reports it, and waits until its input ends.
const MOUNT_SCRIPT: &str =
    r#"mount -o loop,errors=remount-ro "$0" "$1" && echo mounted && exec cat"#;

/// Block size of the file system. Each small file needs a block, so no file can be written when no block is free.
const BLOCK: u64 = 4096;

/// A mounted file system. Dropping it ends the process that keeps it mounted.
#[derive(Debug)]
pub struct Volume {
    holder: Child,
    image: PathBuf,
    folder: PathBuf,
}

impl Volume {
    /// Creates a file system of `megabytes` MiB in `image`, and mounts it on `folder`.
    pub fn open(image: &Path, folder: &Path, megabytes: u64) -> anyhow::Result<Self> {
        std::fs::File::create(image)?.set_len(megabytes << 20)?;
        std::fs::create_dir_all(folder)?;
        // The node may use all of the space. Nothing is reserved for root.
        run(Command::new("mkfs.ext4")
            .args(["-q", "-F", "-m", "0", "-b", &BLOCK.to_string()])
            .arg(image))?;
        let mut holder = Command::new("unshare")
            .args(["--mount", "sh", "-c", MOUNT_SCRIPT])
            .args([image, folder])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .context("run `unshare`")?;
        let output = holder.stdout.take().context("the holder has no output")?;
        let mut printed = String::new();
        BufReader::new(output).read_line(&mut printed)?;
        let volume = Self {
            holder,
            image: image.to_owned(),
            folder: folder.to_owned(),
        };
        ensure!(printed == "mounted\n", "the file system was not mounted");
        Ok(volume)
    }

    /// The words to put before a command so that it sees the file system. `nsenter` executes the command, so its
    /// process id is the command's.
    pub fn command_prefix(&self) -> Vec<String> {
        vec!["nsenter".to_owned(), self.namespace()]
    }

    /// Fills the file system until `leave` bytes are free.
    pub fn fill_until_free(&self, leave: u64) -> anyhow::Result<()> {
        let path = self.outside_path();
        let ballast = std::fs::File::options()
            .create(true)
            .append(true)
            .open(path.join("ballast"))?;
        let mut max_bytes = u64::MAX;
        while max_bytes >= BLOCK {
            let free = statvfs(&path)?;
            let excess = (free.f_bavail * free.f_frsize).saturating_sub(leave);
            let chunk_bytes = excess.min(max_bytes);
            if chunk_bytes < BLOCK {
                break;
            }
            let end = ballast.metadata()?.len();
            // The file system needs some space itself, for the metadata of the file.
            match fallocate(&ballast, FallocateFlags::empty(), end, chunk_bytes) {
                Ok(()) => {}
                Err(rustix::io::Errno::NOSPC) => max_bytes = chunk_bytes / 2,
                Err(error) => return Err(error).context("allocate space"),
            }
        }
        Ok(())
    }

    /// Frees the space again.
    pub fn remove_ballast(&self) -> anyhow::Result<()> {
        Ok(std::fs::remove_file(self.outside_path().join("ballast"))?)
    }

    /// Makes all further writes fail, as after a disk error.
    pub fn fail_writes(&self) -> anyhow::Result<()> {
        self.run_inside(&["mount", "-o", "remount,abort"], &self.folder)
    }

    /// Repairs the file system and mounts it again, as an operator does after replacing the disk. No process may be
    /// using it.
    pub fn repair(&self) -> anyhow::Result<()> {
        self.run_inside(&["umount"], &self.folder)?;
        let fsck_output = self.command(&["e2fsck", "-fy"]).arg(&self.image).output()?;
        // Exit code 1 means that errors were corrected.
        ensure!(
            matches!(fsck_output.status.code(), Some(0 | 1)),
            "e2fsck: {}",
            String::from_utf8_lossy(&fsck_output.stdout)
        );
        let image = self.image.display().to_string();
        self.run_inside(&["mount", "-o", "loop", &image], &self.folder)
    }

    /// The path of the mounted folder for this program, which is outside the namespace.
    fn outside_path(&self) -> PathBuf {
        let mut path = format!("/proc/{}/root", self.holder.id());
        path.push_str(&self.folder.display().to_string());
        PathBuf::from(path)
    }

    fn run_inside(&self, words: &[&str], path: &Path) -> anyhow::Result<()> {
        run(self.command(words).arg(path))
    }

    fn command(&self, words: &[&str]) -> Command {
        let mut command = Command::new("nsenter");
        command.arg(self.namespace()).args(words);
        command
    }

    fn namespace(&self) -> String {
        format!("--mount=/proc/{}/ns/mnt", self.holder.id())
    }
}

impl Drop for Volume {
    fn drop(&mut self) {
        drop(self.holder.stdin.take());
        if let Err(error) = self.holder.wait() {
            anstream::eprintln!("the holder of a file system: {error}");
        }
    }
}

fn run(command: &mut Command) -> anyhow::Result<()> {
    let output = command.stdin(Stdio::null()).output()?;
    let errors = String::from_utf8_lossy(&output.stderr);
    ensure!(output.status.success(), "{command:?}: {}", errors.trim());
    Ok(())
}
