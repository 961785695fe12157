//! Plays the steps with one release and one size of the election. A step that fails does not end the night.

use std::time::{Duration, Instant};

use anyhow::bail;
use tests::process::ChildProcess;

use super::figures::Wait;
use super::routes::Routes;
use super::steps::{Action, Plan, Step};
use super::timed::Workplace;
use super::{Programs, reports};
use crate::say;

#[derive(Debug)]
pub(super) struct Night<'p> {
    plan: &'p Plan,
    programs: &'p Programs,
    workplace: Workplace,
    nodes: Vec<ChildProcess>,
}

impl<'p> Night<'p> {
    pub(super) const fn new(plan: &'p Plan, programs: &'p Programs, workplace: Workplace) -> Self {
        Self {
            plan,
            programs,
            workplace,
            nodes: Vec::new(),
        }
    }

    /// Returns the waits of the named steps, or of all if there is no name. Other steps appear only if they fail.
    pub(super) async fn play(mut self, names: &[String]) -> anyhow::Result<Vec<(String, Wait)>> {
        let plan = self.plan;
        let mut waits = Vec::new();
        for step in plan.choose(names)? {
            let is_named = names.is_empty() || names.iter().any(|name| name == step.name);
            let rows = Box::pin(self.run(step)).await;
            let rows = rows.unwrap_or_else(|error| vec![(step.name.to_owned(), failure(&error))]);
            for (name, wait) in rows {
                say(&format!("  {name}: {wait}"));
                if is_named || wait.is_failure() {
                    waits.push((name, wait));
                }
            }
        }
        self.stop_nodes().await?;
        Ok(waits)
    }

    /// Returns the step's rows of the table.
    async fn run(&mut self, step: &Step) -> anyhow::Result<Vec<(String, Wait)>> {
        if self.workplace.folder().join("r/tally.env").is_file() {
            self.workplace.load_variables("r/tally.env")?;
        }
        for line in &step.preparations {
            self.workplace.run_untimed(line).await?;
        }
        let wait = match step.action {
            Action::Run { line, until } => self.workplace.time_command(line, until).await?,
            Action::StartNodes => {
                let time = self.start_nodes().await?;
                self.work_of_nodes(time)
            }
            Action::StopNodes => return self.stop_nodes().await.map(|()| Vec::new()),
            Action::Report => {
                let routes = self.routes()?;
                let time = reports::send_all(self.workplace.folder(), routes.pages_url()).await?;
                self.work_of_nodes(time)
            }
            Action::Get { caller, path } => {
                let path = self.workplace.expand(path).await?;
                self.work_of_nodes(self.routes()?.get(caller, &path).await?)
            }
            Action::GetOtherRoutes => return self.get_other_routes().await,
            Action::Post { file, path } => {
                self.work_of_nodes(self.routes()?.post(file, path).await?)
            }
            Action::SignIn => {
                let (_, time) = self.routes()?.sign_in("supervisor").await?;
                self.work_of_nodes(time)
            }
            Action::SendPhotograph => self.work_of_nodes(self.routes()?.send_photograph().await?),
            Action::Skip(reason) => Wait::NotTimed(reason.to_owned()),
        };
        Ok(vec![(step.name.to_owned(), wait)])
    }

    async fn get_other_routes(&self) -> anyhow::Result<Vec<(String, Wait)>> {
        let routes = self.routes()?;
        let mut names = routes.names().await?;
        names.retain(|name| !self.plan.has(name));
        let mut rows = Vec::new();
        for name in names {
            let wait = match routes.get_example(&name).await {
                Ok(time) => self.work_of_nodes(time),
                Err(error) => failure(&error),
            };
            rows.push((name, wait));
        }
        Ok(rows)
    }

    /// Starts the nodes without `tally rehearse`, which may have been stopped. Waits until they serve a sheet.
    async fn start_nodes(&mut self) -> anyhow::Result<Duration> {
        let sheet = format!("{}/v1/units/canary/sheet", self.routes()?.pages_url());
        let client = reports::http_client()?;
        let started = Instant::now();
        for id in ["n1", "n2", "n3"] {
            let folder = self.workplace.folder().join("r/nodes").join(id);
            let config = folder.join("node.toml");
            let log = folder.join("bench.log");
            let node = ChildProcess::start(&[], &self.programs.node(), &config, &log)?;
            self.nodes.push(node);
        }
        while started.elapsed() < self.workplace.limit() {
            let answer = client.get(&sheet).send().await;
            if answer.is_ok_and(|answer| answer.status().is_success()) {
                return Ok(started.elapsed());
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
        bail!("the nodes have not started within the limit")
    }

    async fn stop_nodes(&mut self) -> anyhow::Result<()> {
        while let Some(node) = self.nodes.pop() {
            node.kill().await?;
        }
        Ok(())
    }

    fn routes(&self) -> anyhow::Result<Routes<'_>> {
        Routes::of(&self.workplace)
    }

    fn work_of_nodes(&self, time: Duration) -> Wait {
        Wait::of_nodes(time, &self.nodes)
    }
}

fn failure(error: &anyhow::Error) -> Wait {
    Wait::Failed(format!("{error:#}"))
}
