//! Nights with what single commands act on: a lost log, a witness, published releases. `full_disk.rs` uses them too.

use std::path::Path;
use std::time::Duration;

use admin::members::View;
use caucus::ElectionRules;
use cluster_client::connection::{Connections, NodeAddress};
use image::{Rgb, RgbImage};
use setup::WitnessPlan;
use tempfile::TempDir;
use testkit::Program;
use tests::process::ChildProcess;
use tests::stage::{LONG_RAFT_TIMEOUTS, Stage};
use tests::{ports, programs};

use crate::recovery::{Folders, laptop, start_new_nodes};

const WAIT_LIMIT: Duration = Duration::from_mins(1);

/// Starts nodes that keep their leader while other tests use the same cores.
pub(crate) async fn start(stage: Stage) -> Stage {
    stage.append_config(LONG_RAFT_TIMEOUTS).unwrap();
    stage.start().await.unwrap()
}

/// Writes the photographs `photo.png` and `lost.jpg`, and the copy `covered.png` with a black bar.
pub(crate) fn write_photographs(folder: &Path) {
    let mut sheet = RgbImage::from_pixel(600, 400, Rgb([240; 3]));
    for name in ["photo.png", "lost.jpg"] {
        sheet.save(folder.join(name)).unwrap();
    }
    image::imageops::replace(&mut sheet, &RgbImage::new(200, 40), 20, 20);
    sheet.save(folder.join("covered.png")).unwrap();
}

/// New, empty nodes, and a copy of the log that lacks two reports. Their receipts are `early.receipt` and `late.receipt`
/// in the stage's folder. The old nodes still run.
pub(crate) struct Recovery {
    pub(crate) folders: Folders,
    /// The new nodes, for `--nodes`.
    pub(crate) addresses: String,
    pub(crate) connections: Connections,
    _nodes: Vec<ChildProcess>,
}

impl Recovery {
    pub(crate) async fn prepare(stage: &Stage) -> Self {
        let cluster = &stage.cluster;
        let folders = Folders::of(stage);
        let laptop = laptop(stage);
        stage.send_report(0).await.unwrap();
        cluster.wait_for_same_tree(2).await.unwrap();
        laptop.run_json(&["log", "archive", &folders.copy], 0);
        for (unit, name) in [(1, "early.receipt"), (2, "late.receipt")] {
            let receipt = stage.send_report(unit).await.unwrap().receipt;
            std::fs::write(stage.folder().join(name), receipt.to_bytes()).unwrap();
        }
        let (addresses, nodes) = start_new_nodes(&laptop, &folders);
        let parsed = addresses
            .split(',')
            .map(|it| NodeAddress::parse(it).unwrap());
        let ca = std::fs::read(&cluster.paths.ca_file).unwrap();
        let connections = Connections::open(&parsed.collect::<Vec<_>>(), &ca).unwrap();
        let all_answer = async || {
            let view = View::fetch(&connections).await;
            (view.statuses().count() == nodes.len()).then_some(())
        };
        let wait = cluster.wait("the new nodes", WAIT_LIMIT, all_answer);
        wait.await.unwrap();
        Self {
            folders,
            addresses,
            connections,
            _nodes: nodes,
        }
    }
}

/// A night whose first report has a final receipt. `first.receipt` in the stage's folder is older, and not final.
pub(crate) struct WitnessedNight {
    _witness: ChildProcess,
    _witness_folder: TempDir,
    pub(crate) stage: Stage,
}

impl WitnessedNight {
    pub(crate) async fn start() -> Self {
        let folder = tempfile::tempdir().unwrap();
        let program = || {
            let program = Program::new(programs::path("tally-witness").unwrap());
            program.arg("--state").arg(folder.path().join("state"))
        };
        let make_key = "--make-key tally.example/rehearsal-2028 --name campaign-a.example/witness";
        let key = program().arg_line(make_key).run().exits(0).stdout;
        let address = ports::reserve(1).unwrap().remove(0);
        let plan = WitnessPlan::parse(&format!("w1 http://{address} {}", key.trim())).unwrap();
        let stage = Stage::open_with_witnesses(3, vec![plan]).await.unwrap();
        let receipt = stage.send_report(0).await.unwrap().receipt;
        std::fs::write(stage.folder().join("first.receipt"), receipt.to_bytes()).unwrap();

        let cluster = &stage.cluster;
        let fingerprint = cluster.keyed_election.fingerprint;
        let witness = program()
            .arg("--bundle")
            .arg(&cluster.paths.bundle)
            .arg_line(&format!("--fingerprint {fingerprint} --listen {address}"));
        let log = folder.path().join("witness.log");
        let witness = ChildProcess::spawn(witness.into_command().into(), &log).unwrap();
        let is_final = async || {
            let tally = cluster.tally().folder(folder.path());
            let fetch = tally.arg_line("receipt fetch 1 --level final --out final.receipt");
            (fetch.run_async().await.code == 0).then_some(())
        };
        let wait = cluster.wait("the final level", WAIT_LIMIT, is_final);
        wait.await.unwrap();
        Self {
            _witness: witness,
            _witness_folder: folder,
            stage,
        }
    }
}

/// The generated release of `tally import` acts on 24 precincts and on a satellite.
const IMPORTED_PRECINCTS: u32 = 26;

/// A candidate's first alignment, final alignment and state delegate equivalents. All others have zeros.
type Figures = [(&'static str, &'static str); 2];

const PRECINCT: Figures = [("biden", "24,24,0.24"), ("warren", "16,16,0.16")];
const SATELLITES: [(&str, Figures); 2] = [
    (
        "Hall",
        [("biden", "10,10,0.8571"), ("warren", "10,10,0.8571")],
    ),
    ("Mill", [("biden", "50,50,4.2857"), ("warren", "0,0,0")]),
];

/// Writes the files of one published release, as `tally import` reads them.
pub(super) fn write_releases(folder: &Path) {
    const BATCH: &str = "2020-02-04T18:52:35";
    let rules = ElectionRules::iowa_2020_published();
    let mut units = vec![
        "precinct_id,county,county_fips,congressional_district,kind,code,name,delegates,published_batch_utc".to_owned(),
    ];
    let mut rows =
        vec!["precinct_id,county,code,candidate,first_alignment,final_alignment,sde".to_owned()];
    let mut add_rows = |unit: &str, figures: Figures| {
        for group in rules.groups() {
            let own_figures = figures.iter().find(|(id, _)| *id == group.id.as_str());
            let numbers = own_figures.map_or("0,0,0", |(_, numbers)| *numbers);
            rows.push(format!("{unit},{},{numbers}", group.id));
        }
    };
    for id in 1..=IMPORTED_PRECINCTS {
        units.push(format!(
            "{id},Alder,101,1,precinct,P{id},Alder {id},5,{BATCH}"
        ));
        add_rows(&format!("{id},Alder,P{id}"), PRECINCT);
    }
    for (id, (code, figures)) in (IMPORTED_PRECINCTS + 1..).zip(SATELLITES) {
        units.push(format!(
            "{id},CD1 Satellite,,1,satellite_in_state,{code},{code},,{BATCH}"
        ));
        add_rows(&format!("{id},CD1 Satellite,{code}"), figures);
    }
    let counties = "county,county_fips,congressional_district,county_convention_delegates,state_delegates\nAlder,101,1,50,4\n";
    std::fs::create_dir(folder.join("snapshots")).unwrap();
    std::fs::write(folder.join("counties.csv"), counties).unwrap();
    std::fs::write(folder.join("precincts.csv"), units.join("\n")).unwrap();
    std::fs::write(folder.join("snapshots/01_all.csv"), rows.join("\n")).unwrap();
}
