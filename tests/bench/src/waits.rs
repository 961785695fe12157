//! Times the commands and routes of a night, with the election that `tally rehearse` makes: safeguards, an embargo and
//! enrolled volunteers. It uses the programs only as people do, so it can also measure those of another release.

mod figures;
mod night;
mod reports;
mod routes;
mod steps;
mod timed;

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, ensure};
use image::{GrayImage, Luma};
use tests::programs;

pub use figures::Waits;

use super::{BenchOptions, say};
use figures::Run;
use night::Night;
use steps::Plan;
use timed::Workplace;

/// As many as Iowa has.
const COUNTIES: u32 = 99;

/// The programs of one release.
#[derive(Debug)]
struct Programs {
    /// It has `tally` and `tally-node`.
    folder: PathBuf,
    recount: PathBuf,
}

impl Programs {
    fn own() -> anyhow::Result<Self> {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        Ok(Self {
            folder: programs::path("tally")?.with_file_name(""),
            recount: root.join("client/verifier/bin/recount.mjs"),
        })
    }

    fn in_folder(folder: &Path) -> anyhow::Result<Self> {
        let name = folder.display();
        // A shell would find another `tally`.
        ensure!(folder.join("tally").is_file(), "`{name}` has no `tally`");
        let folder = folder.canonicalize()?;
        Ok(Self {
            recount: folder.join("verifier/bin/recount.mjs"),
            folder,
        })
    }

    fn node(&self) -> PathBuf {
        self.folder.join("tally-node")
    }
}

/// Plays the steps for each number of contests and of precincts. Those of the compared programs follow at once.
pub(super) async fn run(folder: &Path, options: &BenchOptions) -> anyhow::Result<Waits> {
    let plan = Plan::parse(steps::TABLE)?;
    let mut releases = vec![(false, Programs::own()?)];
    if let Some(other) = &options.compare {
        releases.push((true, Programs::in_folder(other)?));
    }
    let limit = Duration::from_secs(options.limit_seconds.into());
    let mut runs = Vec::new();
    for &contests in &options.contests {
        for &precincts in &options.precincts {
            for (is_compared, programs) in &releases {
                let release = programs.folder.display();
                say(&format!(
                    "{precincts} precincts, {contests} contests, `{release}`"
                ));
                let night_folder = tempfile::tempdir_in(folder)?;
                let mut workplace = Workplace::new(night_folder.path(), limit)?;
                for (name, value) in &plan.variables {
                    workplace.set_variable(name, value);
                }
                furnish(&mut workplace, programs, precincts, contests)?;
                let night = Night::new(&plan, programs, workplace);
                runs.push(Run {
                    contests,
                    precincts,
                    is_baseline: *is_compared,
                    waits: night.play(&options.steps).await?,
                });
            }
        }
    }
    Ok(Waits(runs))
}

/// Writes the files and sets the variables that the steps expect.
fn furnish(
    workplace: &mut Workplace,
    programs: &Programs,
    precincts: u32,
    contests: u8,
) -> anyhow::Result<()> {
    let list = write_lists(workplace.folder(), precincts, contests)?;
    write_photographs(workplace.folder())?;
    let path = std::env::var("PATH").context("read PATH")?;
    workplace.set_variable("PATH", &format!("{}:{path}", programs.folder.display()));
    workplace.set_variable("RECOUNT", &programs.recount.to_string_lossy());
    workplace.set_variable("PRECINCTS", &precincts.to_string());
    workplace.set_variable("LIST", list);
    let contest = if contests == 1 { "" } else { "office1." };
    workplace.set_variable("CANDIDATE", &format!("{contest}02-park"));
    Ok(())
}

/// Writes the precincts and the contests. Returns the arguments that name them.
fn write_lists(folder: &Path, precincts: u32, contests: u8) -> anyhow::Result<&'static str> {
    let precinct_rows = (0..precincts).map(|number| {
        let county = number % COUNTIES + 1;
        let voters = reports::MOST_BALLOTS + number * 37 % 900;
        format!("Shire {county},Ward {} School,{voters}\n", number + 1)
    });
    let rows: String = precinct_rows.collect();
    fs::write(
        folder.join("precincts.csv"),
        format!("county,precinct,voters\n{rows}"),
    )?;
    if contests == 1 {
        return Ok(
            "precincts.csv --title Poll --yes --night vote --candidate Ruiz --candidate Park",
        );
    }
    let contest_rows = (1..=contests).flat_map(|number| {
        ["Ruiz", "Park"].map(|name| format!("office{number},Office {number},{name}\n"))
    });
    let rows: String = contest_rows.collect();
    fs::write(
        folder.join("contests.csv"),
        format!("contest,name,candidate\n{rows}"),
    )?;
    Ok("precincts.csv --title Poll --yes --night vote --contests contests.csv")
}

/// Writes a blank photograph, and a copy with a covered corner.
fn write_photographs(folder: &Path) -> anyhow::Result<()> {
    let mut sheet = GrayImage::from_pixel(600, 400, Luma([240]));
    sheet.save(folder.join("photo.png"))?;
    image::imageops::replace(&mut sheet, &GrayImage::new(200, 40), 0, 0);
    Ok(sheet.save(folder.join("covered.png"))?)
}
