//! Reads the voucher of a report by phone: typed at a prompt, or from a file or standard input. It may also be an
//! argument, but then every user of the machine can read it while the command runs.

use std::path::{Path, PathBuf};

use clap::Args;
use receipt::VoucherCode;
use receipt::leaf::Channel;

use crate::cli::shared::output::ask_text;
use crate::cli::shared::{CliError, CliResult, Exit, OrFail, Output, file_io, secrets};

/// The flags for a voucher.
#[derive(Debug, Args)]
pub(crate) struct Voucher {
    /// A file with the voucher code that the chair read aloud, for a report by phone; `-` reads standard input. Without
    /// it, the command asks for the code.
    #[arg(
        long = "voucher-file",
        value_name = "FILE",
        requires = "channel",
        conflicts_with = "voucher"
    )]
    file: Option<PathBuf>,
    /// The voucher code itself. Every user of this machine can read it while the command runs.
    #[arg(long, value_name = "CODE", requires = "channel", value_parser = VoucherCode::parse)]
    voucher: Option<VoucherCode>,
}

impl Voucher {
    /// Reads the voucher; asks for it if there is a terminal. `sheet` is the file with the figures.
    pub(crate) fn read(
        self,
        output: Output,
        channel: Option<Channel>,
        sheet: Option<&Path>,
    ) -> CliResult<Option<VoucherCode>> {
        let stdin = Path::new("-");
        if let Some(code) = self.voucher {
            output.say(
                "every user of this machine can read the code in --voucher; leave it out to be \
                 asked, or use --voucher-file",
            );
            return Ok(Some(code));
        }
        let Some(file) = self.file else {
            let should_ask = channel == Some(Channel::Phone) && output.can_ask();
            // The typed code is visible, because it must be compared with the chair's, and it can be used only once.
            let ask = || ask_text("the voucher that the chair reads out", VoucherCode::parse);
            return should_ask.then(ask).transpose();
        };
        if file == stdin && sheet == Some(stdin) {
            let what = "standard input cannot be both the sheet and the voucher";
            return Err(CliError::usage(what).advise("give one of them as a file"));
        }
        let text = if file == stdin {
            file_io::read_text(&file)?
        } else {
            secrets::read_text(&file)?
        };
        let what = format!("`{}` does not contain a voucher", file.display());
        let code = VoucherCode::parse(text.trim());
        code.or_fail(Exit::Usage, what).map(Some)
    }
}
